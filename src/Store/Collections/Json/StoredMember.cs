using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>A member that a contract writes, and the field behind it.</summary>
internal sealed class StoredMember
{
    public StoredMember(JsonPropertyInfo json)
    {
        Json = json;
        Declaration = json.AttributeProvider as MemberInfo;
        Field = TypeFields.Behind(Declaration);
        IsPlain = !AccessorCode.IsAvailable
            || Declaration is FieldInfo
            || (Declaration is PropertyInfo property && AccessorCode.IsPlain(property));
    }

    public JsonPropertyInfo Json { get; set; }

    /// <summary>Null for a member that a resolver has made up.</summary>
    public MemberInfo? Declaration { get; }

    /// <summary>Null if the member is computed, or if its field is not described.</summary>
    public FieldInfo? Field { get; }

    /// <summary>Whether the member returns what it was set to, and changes nothing else.</summary>
    public bool IsPlain { get; set; }

    public string Name => Declaration?.Name ?? Json.Name;

    public MethodInfo? Setter => (Declaration as PropertyInfo)?.SetMethod;

    /// <summary>Whether reading passes the member to a constructor.</summary>
    public bool IsParameter => Json.AssociatedParameter is { IsMemberInitializer: false };

    /// <summary>Whether reading gives the member its value.</summary>
    public bool IsRead => Json.Set is not null || Json.AssociatedParameter is not null;

    public bool IsBackedBy(FieldInfo field) => Field?.HasSameMetadataDefinitionAs(field) == true;
}
