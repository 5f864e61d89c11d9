using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>Relates the members of an object's contract to the fields of its type.</summary>
internal sealed class ObjectLayout
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, ObjectLayout> Known = [];

    private bool? _hasUndescribedFields;

    private ObjectLayout(JsonTypeInfo contract)
    {
        Contract = contract;
        Fields = TypeFields.Of(contract.Type);
        foreach (JsonPropertyInfo json in contract.Properties)
        {
            // Only a conditional or one-way member can have an attribute that ignores it in one direction.
            bool isIgnored = (json.Set is null || json.ShouldSerialize is not null)
                && json.AttributeProvider is MemberInfo declaration
                && TypeFields.IsIgnored(declaration);
            if (json.Get is not null && !isIgnored)
            {
                Members.Add(new StoredMember(json));
            }
        }
    }

    public JsonTypeInfo Contract { get; }

    public List<StoredMember> Members { get; } = [];

    public List<FieldInfo> Fields { get; }

    /// <summary>
    /// The fields that hold state, but are behind no member that is read. A setter or constructor may still restore
    /// them. Ask only once the contract has all its setters.
    /// </summary>
    public List<FieldInfo> HiddenFields => field ??= Fields.FindAll(IsHidden);

    /// <summary>Whether the type has state that cannot be compared. Ask only when a value of it exists.</summary>
    public bool HasUndescribedFields =>
        !TypeFields.AreComplete && (_hasUndescribedFields ??= ObjectSize.ExceedsMembers(this));

    public static ObjectLayout Of(JsonTypeInfo contract) =>
        Known.GetValue(contract, static contract => new ObjectLayout(contract));

    /// <summary>An object as reading creates it before it sets any member, or null if that fails.</summary>
    public object? CreateSample()
    {
        try
        {
            return Contract.CreateObject is { } create ? create()
                : Contract.ConstructorAttributeProvider is ConstructorInfo constructor
                    ? constructor.Invoke(Array.ConvertAll(
                        constructor.GetParameters(), static each => each.HasDefaultValue ? each.DefaultValue : null))
                    : null;
        }
        catch (Exception)
        {
            // A constructor may refuse empty arguments. The callers then assume the worst.
            return null;
        }
    }

    private bool IsHidden(FieldInfo field)
    {
        if (Members.Exists(member => member.IsRead && member.IsBackedBy(field)))
        {
            return false;
        }

        return !TypeFields.IsTransient(field) && !Array.Exists(
            TypeFields.PropertiesBeside(field), property => IsLeftOut(property) && TypeFields.Belongs(field, property));
    }

    /// <summary>Whether the program's resolver has taken a public property out of the contract.</summary>
    private bool IsLeftOut(PropertyInfo property) =>
        property.GetMethod is { IsPublic: true }
        && property.GetIndexParameters().Length == 0
        && !Members.Exists(member => member.Name == property.Name);
}
