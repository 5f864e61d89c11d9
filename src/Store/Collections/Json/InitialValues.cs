using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Keeps the initial value of an init member that the JSON lacks. Generated code assigns every init member, and uses
/// null or the default for a missing one.
/// </summary>
/// <remarks>
/// An object with a parameterless constructor is created first and then filled, as reflection does it. The serializer
/// offers no such choice for other constructors, and does not tell which members it has found. There, reading notices
/// a default in place of an initial value. Only then is the JSON searched, completed and read again.
/// </remarks>
internal sealed class InitialValues
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, InitialValues> Known = [];

    private readonly JsonTypeInfo _contract;
    private readonly ConstructorInvoker _constructor;
    private readonly JsonPropertyInfo[] _parameters;
    private readonly (JsonPropertyInfo Json, object? Default)[] _members;

    private InitialValues(JsonTypeInfo contract, ConstructorInfo constructor, JsonPropertyInfo[] members)
    {
        _contract = contract;
        _constructor = ConstructorInvoker.Create(constructor);
        _parameters =
        [
            .. contract.Properties
                .Where(static json => json.AssociatedParameter is { IsMemberInitializer: false })
                .OrderBy(static json => json.AssociatedParameter!.Position),
        ];
        _members = Array.ConvertAll(members, static json => (json, Doubts.DefaultOf(json.PropertyType)));
    }

    /// <summary>Rises when this thread reads an object that may have lost an initial value.</summary>
    [field: ThreadStatic]
    public static long Suspicions { get; private set; }

    /// <summary>Reads a value whose missing members have their initial values.</summary>
    public static object? Read(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        long suspicions = Suspicions;
        object? value = JsonSerializer.Deserialize(json, contract);
        return Suspicions != suspicions && Complete(json, contract) is { } completed
            ? completed.Deserialize(contract)
            : value;
    }

    /// <param name="contract">A contract that can still be changed, and can create its object.</param>
    public static void Keep(JsonTypeInfo contract)
    {
        JsonPropertyInfo[] assigned =
        [
            .. contract.Properties.Where(static json => json.AssociatedParameter is { IsMemberInitializer: true }),
        ];
        JsonPropertyInfo[] optional =
            Array.FindAll(assigned, static json => json is { IsRequired: false, Get: not null });
        JsonPropertyInfo[] kept = Array.FindAll(optional, static json => !IsOmittedIfDefault(json));
        if (kept.Length == 0 || contract.ConstructorAttributeProvider is not ConstructorInfo constructor)
        {
            return;
        }

        if (constructor.GetParameters().Length == 0
            && kept.Length == optional.Length
            && Array.TrueForAll(assigned, static json => SetterOf(json) is not null))
        {
            ConstructorInvoker create = ConstructorInvoker.Create(constructor);
            contract.CreateObject = () => create.Invoke();
            foreach (JsonPropertyInfo json in assigned)
            {
                MethodInvoker setter = MethodInvoker.Create(SetterOf(json)!);
                json.Set = (target, value) => setter.Invoke(target, value);
            }
        }
        else if (contract.Options.ReferenceHandler is not { } handler || handler == ReferenceHandler.IgnoreCycles)
        {
            // With preserved references, a part of the JSON could not be read or written by itself.
            var values = new InitialValues(contract, constructor, kept);
            Known.Add(contract, values);
            contract.OnDeserialized = values.Inspect + contract.OnDeserialized;
        }
    }

    /// <summary>The JSON with the initial values of its missing members, or null if there are none to add.</summary>
    public static JsonNode? Complete(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        JsonSerializerOptions options = contract.Options;
        var format = new JsonDocumentOptions
        {
            MaxDepth = options.MaxDepth,
            AllowTrailingCommas = options.AllowTrailingCommas,
            CommentHandling = options.ReadCommentHandling,
        };
        try
        {
            JsonNode? root = JsonNode.Parse(json, documentOptions: format);
            return Complete(root, KnownMembers.Of(contract)) ? root : null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // For example, a name occurs twice or a computed member throws. The item must still be readable.
            return null;
        }
    }

    private static bool Complete(JsonNode? node, KnownMembers? declared)
    {
        bool hasAdded = false;
        switch (node, declared?.Kind)
        {
            case (JsonArray elements, JsonTypeInfoKind.Enumerable):
                foreach (JsonNode? element in elements)
                {
                    hasAdded |= Complete(element, declared!.Elements);
                }

                break;
            case (JsonObject entries, JsonTypeInfoKind.Dictionary):
                foreach ((_, JsonNode? value) in entries)
                {
                    hasAdded |= Complete(value, declared!.Elements);
                }

                break;
            case (JsonObject members, JsonTypeInfoKind.Object):
                hasAdded = CompleteObject(members, declared!);
                break;
        }

        return hasAdded;
    }

    private static bool CompleteObject(JsonObject members, KnownMembers declared)
    {
        KnownMembers known = declared;
        if (declared.HasSubclasses && members[declared.Discriminator] is JsonValue name)
        {
            known = declared.Subclass(name.TryGetValue(out int number) ? number : name.ToString()) ?? declared;
        }

        bool hasAdded = false;
        var present = new HashSet<int>();
        foreach ((string key, JsonNode? value) in members)
        {
            if (known.PlaceOf(key) is >= 0 and var place)
            {
                present.Add(place);
                hasAdded |= Complete(value, known.At(place));
            }
        }

        if (!Known.TryGetValue(known.Contract, out InitialValues? values))
        {
            return hasAdded;
        }

        JsonNode? initial = null;
        foreach ((JsonPropertyInfo json, _) in values._members)
        {
            if (!present.Contains(known.PlaceOf(json.Name)))
            {
                initial ??= JsonSerializer.SerializeToNode(
                    values.CreateLike(members.Deserialize(declared.Contract)!), values._contract);
                if (initial?[json.Name] is { } value)
                {
                    members[json.Name] = value.DeepClone();
                    hasAdded = true;
                }
            }
        }

        return hasAdded;
    }

    private static MethodInfo? SetterOf(JsonPropertyInfo json) => (json.AttributeProvider as PropertyInfo)?.SetMethod;

    /// <summary>Release 0.6.0 has left out such a default, so an item that lacks the member may mean it.</summary>
    private static bool IsOmittedIfDefault(JsonPropertyInfo json)
    {
        JsonIgnoreCondition condition =
            (json.AttributeProvider as MemberInfo)?.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
            ?? json.Options.DefaultIgnoreCondition;
        return json.IsGetNullable
            ? condition is JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull
            : condition is JsonIgnoreCondition.WhenWritingDefault && json.PropertyType.IsValueType;
    }

    private void Inspect(object value)
    {
        object? fresh = null;
        foreach ((JsonPropertyInfo json, object? empty) in _members)
        {
            if (!Equals(json.Get!(value), empty))
            {
                continue;
            }

            fresh ??= CreateLike(value);
            if (fresh is not null && !Equals(json.Get(fresh), empty))
            {
                Suspicions++;
                return;
            }
        }
    }

    /// <summary>A new object with the same arguments, since an initial value may depend on them.</summary>
    private object? CreateLike(object value)
    {
        try
        {
            return _constructor.Invoke(Array.ConvertAll(_parameters, json => json.Get?.Invoke(value)).AsSpan());
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A constructor may refuse what its members return. Its initial values are then unknown.
            return null;
        }
    }
}
