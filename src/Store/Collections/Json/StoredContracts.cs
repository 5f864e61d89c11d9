using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Derives the contracts that store objects whole from the program's own. They belong to a copy of its options, so the
/// program's other uses of JSON stay as they are.
/// </summary>
internal static class StoredContracts
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> Copies = [];

    /// <summary>Null if no contract can be derived, and the given one must be used as it is.</summary>
    public static JsonTypeInfo<T>? Derive<T>(JsonTypeInfo<T> given)
    {
        // A contract that was put together by hand cannot be had a second time from its options.
        JsonSerializerOptions options = given.Options;
        if (!options.IsReadOnly || !options.TryGetTypeInfo(typeof(T), out JsonTypeInfo? known) || known != given)
        {
            return null;
        }

        try
        {
            return Copies.GetValue(options, Copy).GetTypeInfo<T>();
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException)
        {
            // For example, a public field has the JSON name of a property. The items must still be readable.
            return null;
        }
    }

    private static JsonSerializerOptions Copy(JsonSerializerOptions given)
    {
        var copy = new JsonSerializerOptions(given)
        {
            IncludeFields = true,
            TypeInfoResolver = given.TypeInfoResolver!.WithAddedModifier(contract => Complete(contract, given)),
        };

        // The first converter that fits is used, so the program's own have precedence.
        copy.Converters.Add(new EnumNames());
        copy.Converters.Add(new LocalTimeConverter());
        copy.MakeReadOnly();
        return copy;
    }

    private static void Complete(JsonTypeInfo contract, JsonSerializerOptions given)
    {
        if (contract.Kind == JsonTypeInfoKind.None || Nullable.GetUnderlyingType(contract.Type) is not null)
        {
            return;
        }

        RemoveUnnamedSubclasses(contract);
        if (contract.Kind != JsonTypeInfoKind.Object)
        {
            Doubts.WatchCollection(contract);
            return;
        }

        ObjectLayout layout = ObjectLayout.Of(contract);
        if (!given.IncludeFields)
        {
            LimitAddedFields(layout);
        }

        var setters = new MemberSetters(layout, given);
        bool isCreated = ObjectCreation.Choose(layout, setters);
        setters.AddAll();
        OmittedDefaults.Limit(layout);
        OmittedDefaults.KeepEarlierMeaning(contract);
        Doubts.WatchObject(layout, isCreated);
    }

    /// <summary>A subclass without a discriminator would be read as its base, so it counts as undeclared.</summary>
    private static void RemoveUnnamedSubclasses(JsonTypeInfo contract)
    {
        if (contract.PolymorphismOptions?.DerivedTypes is not { } subclasses)
        {
            return;
        }

        foreach (JsonDerivedType unnamed in subclasses.Where(static each => each.TypeDiscriminator is null).ToList())
        {
            subclasses.Remove(unnamed);
        }

        if (subclasses.Count == 0)
        {
            contract.PolymorphismOptions = null;
        }
    }

    /// <summary>
    /// A public field is added to the JSON only if it holds state that no property stores. It is never required, since
    /// earlier releases have not written it.
    /// </summary>
    private static void LimitAddedFields(ObjectLayout layout)
    {
        foreach (StoredMember member in layout.Members.ToArray())
        {
            if (member.Declaration is not FieldInfo { IsPublic: true } field
                || field.IsDefined(typeof(JsonIncludeAttribute)))
            {
                continue;
            }

            member.Json.IsRequired = false;
            if (TypeFields.IsTransient(field)
                || layout.Members.Exists(other => other != member && other.IsRead && other.IsBackedBy(field)))
            {
                layout.Members.Remove(member);
                layout.Contract.Properties.Remove(member.Json);
            }
        }
    }
}
