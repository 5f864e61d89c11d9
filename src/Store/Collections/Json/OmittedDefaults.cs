using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Lets a contract omit a null or a default only where that is what a missing member is read as. Elsewhere the member
/// would come back with its initial value.
/// </summary>
internal static class OmittedDefaults
{
    /// <param name="layout">Of a contract that has all its setters, and can still be changed.</param>
    public static void Limit(ObjectLayout layout)
    {
        foreach (StoredMember member in layout.Members)
        {
            JsonPropertyInfo json = member.Json;
            Func<object, object?, bool>? condition = json.ShouldSerialize;
            if ((condition is not null || json.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never)
                && member.IsRead
                && !json.IsExtensionData
                && !MayBeMissing(layout, member))
            {
                // A member's own condition replaces that of the options.
                json.ShouldSerialize =
                    (owner, value) => condition is null || condition(owner, value) || IsDefault(json, value);
            }
        }
    }

    /// <summary>
    /// Under .NET 10, generated code gave a missing init member the default instead of its initial value. Release 0.6.0
    /// has therefore stored such a default by leaving the member out, if the options or an attribute said so.
    /// </summary>
    public static void KeepEarlierMeaning(JsonTypeInfo contract)
    {
        if (contract.OriginatingResolver is not JsonSerializerContext)
        {
            return;
        }

        foreach (JsonPropertyInfo json in contract.Properties.Where(IsOmittedInitMember))
        {
            object? empty = Doubts.DefaultOf(json.PropertyType);
            contract.OnDeserializing += target => json.Set!(target, empty);
        }
    }

    private static bool IsOmittedInitMember(JsonPropertyInfo json)
    {
        if (json is not { AssociatedParameter: null, Set: not null, AttributeProvider: PropertyInfo property })
        {
            return false;
        }

        JsonIgnoreCondition condition =
            property.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition ?? json.Options.DefaultIgnoreCondition;
        bool isOmitted = json.IsGetNullable
            ? condition is JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull
            : condition is JsonIgnoreCondition.WhenWritingDefault && json.PropertyType.IsValueType;
        return isOmitted && property.SetMethod is { IsPublic: true } setter
            && setter.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit));
    }

    private static bool MayBeMissing(ObjectLayout layout, StoredMember member)
    {
        // An initial value may depend on the constructor's arguments, which no sample shows.
        bool hasArguments = layout.Contract.CreateObject is null
            && (layout.Contract.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length > 0;
        JsonPropertyInfo json = member.Json;
        return !json.IsRequired
            && (member.IsParameter ? !json.Options.RespectRequiredConstructorParameters : !hasArguments)
            && layout.CreateSample() is { } sample
            && HasDefault(json, sample);
    }

    private static bool HasDefault(JsonPropertyInfo json, object sample)
    {
        try
        {
            return IsDefault(json, json.Get!(sample));
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A getter may fail on an empty object. To write the member is always correct.
            return false;
        }
    }

    private static bool IsDefault(JsonPropertyInfo json, object? value) =>
        value is null || (value is ValueType && value.Equals(Doubts.DefaultOf(json.PropertyType)));
}
