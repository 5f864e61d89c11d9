using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>Finds the innermost part of a value that fails a test, since the serializer often gives no path.</summary>
/// <param name="test">Gives the fault of a part, or null. It may also throw.</param>
/// <param name="testsReading">Whether members that are only written cannot be at fault.</param>
internal sealed class FaultSearch(Func<object?, JsonTypeInfo, ValueFault?> test, bool testsReading = false)
{
    /// <summary>The serializer's default limit. It also ends the search in a value that never ends.</summary>
    private const int DepthMax = 64;

    private readonly HashSet<object> _containers = new(ReferenceEqualityComparer.Instance);

    public ValueFault? Find(object? value, JsonTypeInfo contract)
    {
        if (Test(value, contract) is not { } fault)
        {
            return null;
        }

        if (value is null || _containers.Count == DepthMax)
        {
            return fault;
        }

        if (!_containers.Add(value))
        {
            return contract.Options.ReferenceHandler is null ? ValueFault.Cycle : null;
        }

        ValueFault? inner = FindInParts(value, ForValue(value, contract));
        _containers.Remove(value);
        return inner ?? fault;
    }

    /// <summary>The contract of a declared subclass or of the struct in a nullable, else the given one.</summary>
    public static JsonTypeInfo ForValue(object value, JsonTypeInfo declared)
    {
        Type type = value.GetType();
        bool hasOwn = type != declared.Type
            && (declared.Type.IsValueType
                || declared.PolymorphismOptions?.DerivedTypes.Any(derived => derived.DerivedType == type) == true);
        return hasOwn ? declared.Options.GetTypeInfo(type) : declared;
    }

    private ValueFault? Test(object? value, JsonTypeInfo contract)
    {
        try
        {
            return test(value, contract);
        }
        catch (Exception failure)
        {
            return ValueFault.Failed(value, value is null ? contract : ForValue(value, contract), failure);
        }
    }

    private ValueFault? FindInParts(object value, JsonTypeInfo contract)
    {
        JsonSerializerOptions options = contract.Options;
        if (contract.Kind == JsonTypeInfoKind.Object)
        {
            return ObjectLayout.Of(contract).Members
                .Where(member => member.IsRead || !testsReading)
                .Select(member => FindInMember(value, member)?.In($".{member.Name}"))
                .FirstOrDefault(static fault => fault is not null);
        }

        IEnumerable? elements = contract.KeyType is null ? value as IEnumerable : (value as IDictionary)?.Values;
        if (contract.ElementType is null || elements is null)
        {
            return null;
        }

        try
        {
            return elements.Cast<object?>()
                .Select((element, index) => Find(element, options.GetTypeInfo(contract.ElementType))?.In($"[{index}]"))
                .FirstOrDefault(static fault => fault is not null);
        }
        catch (InvalidOperationException)
        {
            // A collection that cannot be enumerated is the faulty part itself.
            return null;
        }
    }

    private ValueFault? FindInMember(object value, StoredMember member)
    {
        // Such a member is written in another way than its type would be by itself.
        JsonPropertyInfo json = member.Json;
        if (json.CustomConverter is not null
            || json.NumberHandling?.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals) == true)
        {
            return null;
        }

        object? part;
        try
        {
            part = json.Get!(value);
        }
        catch (Exception failure)
        {
            // A program cannot put an attribute on a member of a .NET class, such as IPAddress.
            string remedy = CollectionAccess.IsStandard(value.GetType())
                ? $"store a text or a number instead of the {value.GetType().Name}, or give that type a JsonConverter"
                : "mark it with [JsonIgnore] if it is computed";
            return new ValueFault($"throws ({failure.Message})", remedy);
        }

        return Find(part, json.Options.GetTypeInfo(json.PropertyType));
    }
}
