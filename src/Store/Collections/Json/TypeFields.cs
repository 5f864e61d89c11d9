using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Keelson.Store.Collections.Json;

/// <summary>Finds the fields that hold the state of an object.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class TypeFields
{
    public const string Trimmed = "A member that was trimmed is not found, and the caller then does without it.";

    public const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>
    /// False in a native program, which describes only the fields that its code asks for by name, unless it was built
    /// with IlcTrimMetadata off. Any class of this library shows which is the case.
    /// </summary>
    public static bool AreComplete { get; } =
        RuntimeFeature.IsDynamicCodeSupported || Of(typeof(StoredMember)).Count > 0;

    /// <summary>The instance fields of a type and its base types.</summary>
    public static List<FieldInfo> Of(Type type)
    {
        var fields = new List<FieldInfo>();
        for (Type? level = type; level is not null; level = level.BaseType)
        {
            fields.AddRange(level.GetFields(Declared));
        }

        return fields;
    }

    /// <summary>The field whose content a member returns, or null if the member is computed.</summary>
    public static FieldInfo? Behind(MemberInfo? member) => member is PropertyInfo property
        ? property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Declared)
            ?? AccessorCode.FieldShownBy(property.GetMethod)
        : member as FieldInfo;

    /// <summary>Whether a field is an event, a cache, or marked as not stored, by itself or by its property.</summary>
    public static bool IsTransient(FieldInfo field) =>
        field.FieldType.IsSubclassOf(typeof(Delegate))
        || IsLazy(field.FieldType)
        || field.IsDefined(typeof(NonSerializedAttribute))
        || IsIgnored(field)
        || Array.Exists(PropertiesBeside(field), property => IsIgnored(property) && Belongs(field, property));

    public static PropertyInfo[] PropertiesBeside(FieldInfo field) => field.DeclaringType!.GetProperties(Declared);

    /// <summary>Whether a field is behind a property, or is named after it as a cache would be.</summary>
    public static bool Belongs(FieldInfo field, PropertyInfo property) =>
        field.Name.AsSpan().TrimStart('_').Equals(property.Name, StringComparison.OrdinalIgnoreCase)
        || Behind(property)?.HasSameMetadataDefinitionAs(field) == true;

    public static bool IsIgnored(MemberInfo member) => member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
        is JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenWriting or JsonIgnoreCondition.WhenReading;

    public static bool IsLazy(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Lazy<>);

    /// <summary>The name in the source: the compiler puts that of a property or parameter in angle brackets.</summary>
    public static string NameOf(FieldInfo field) =>
        field.Name.StartsWith('<') ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name;
}
