using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>Makes a contract read the members that it would only write.</summary>
/// <param name="layout">Of a contract that can still be changed.</param>
/// <param name="given">The program's own options, which describe the types of the members.</param>
internal sealed class MemberSetters(ObjectLayout layout, JsonSerializerOptions given)
{
    private const int NestingMax = 4;

    private JsonTypeInfo Contract => layout.Contract;

    /// <summary>
    /// A generated contract uses no private field or constructor even where it could, so that a program reads the same
    /// before and after it is compiled natively. The classes of .NET have invariants that their properties do not show.
    /// </summary>
    public static bool MayUsePrivateState(JsonTypeInfo contract) =>
        contract.OriginatingResolver is DefaultJsonTypeInfoResolver
        && (contract.Type.IsValueType || !CollectionAccess.IsStandard(contract.Type));

    public void AddAll()
    {
        bool isGenerated = Contract.OriginatingResolver is JsonSerializerContext;
        foreach (StoredMember member in layout.Members)
        {
            // For a member with [JsonInclude] that it cannot set, the generator writes a setter that only throws.
            if (isGenerated && member.Declaration is FieldInfo { IsInitOnly: true } or PropertyInfo { CanWrite: false })
            {
                member.Json.Set = null;
            }

            bool lacksSetter = member.Json.Set is null || (isGenerated && member.Setter is { IsPublic: false });
            if (lacksSetter && member.Json.AssociatedParameter is null && !IsLeftToTheProgram(member))
            {
                Add(member);
            }
        }
    }

    /// <summary>Whether a member can get its value without a constructor.</summary>
    public bool CanSet(StoredMember member) =>
        member.Json.Set is not null || (!IsLeftToTheProgram(member) && (CanCallSetter(member) || CanSetField(member)));

    private void Add(StoredMember member)
    {
        if (CanCallSetter(member))
        {
            MethodInvoker setter = MethodInvoker.Create(member.Setter!);
            member.Json.Set = (target, value) => setter.Invoke(target, value);
            return;
        }

        // A second name for a member that is read anyway needs nothing.
        if (member.Field is { } shared && layout.Members.Exists(other => other.IsRead && other.IsBackedBy(shared)))
        {
            return;
        }

        FieldInfo? field = CanSetField(member) ? member.Field : null;
        if (field is not null && IsView(member) && RuntimeFeature.IsDynamicCodeSupported)
        {
            StoreFieldInsteadOfView(member, field);
        }

        JsonPropertyInfo json = member.Json;
        if ((field is null || !CollectionAccess.IsList(field.FieldType)) && OwnsCollection(member))
        {
            member.IsPlain = false;
            json.Set = (target, value) => Refill(json.Get!(target), value, () => field?.SetValue(target, value));
        }
        else if (field is not null)
        {
            json.Set = field.SetValue;
        }
    }

    private static void Refill(object? collection, object? value, Action replace)
    {
        if (value is IEnumerable elements && CollectionAccess.CanRefill(collection))
        {
            CollectionAccess.Refill(collection, elements);
        }
        else
        {
            replace();
        }
    }

    /// <summary>Whether the program has said how a member without a setter is treated.</summary>
    private bool IsLeftToTheProgram(StoredMember member)
    {
        JsonObjectCreationHandling handling = member.Json.ObjectCreationHandling
            ?? Contract.PreferredPropertyObjectCreationHandling
            ?? given.PreferredObjectCreationHandling;
        bool omitsReadOnly =
            member.Declaration is FieldInfo ? given.IgnoreReadOnlyFields : given.IgnoreReadOnlyProperties;
        return (handling == JsonObjectCreationHandling.Populate && IsCollection(member.Json.PropertyType))
            || (omitsReadOnly && member.Json.Set is null && !IsCollection(member.Json.PropertyType));
    }

    private bool CanCallSetter(StoredMember member) => member.Setter is not null && CanRead(member);

    private bool CanSetField(StoredMember member)
    {
        if (member.Field is not { } field || !(MayUsePrivateState(Contract) || member.Declaration is FieldInfo))
        {
            return false;
        }

        // A get-only object is a lock, and its initializer makes a better one than JSON does.
        return IsView(member)
            ? RuntimeFeature.IsDynamicCodeSupported && CanRead(field.FieldType)
            : field.FieldType == member.Json.PropertyType && field.FieldType != typeof(object) && CanRead(member);
    }

    /// <summary>Whether a member shows a collection as another type, which has the same JSON.</summary>
    private bool IsView(StoredMember member) =>
        member is { Field.FieldType: { } type, Json.CustomConverter: null }
        && type != member.Json.PropertyType
        && IsCollection(type)
        && Describe(type) is { } inner
        && Describe(member.Json.PropertyType) is { } outer
        && (inner.Kind, inner.KeyType, inner.ElementType) == (outer.Kind, outer.KeyType, outer.ElementType);

    [RequiresDynamicCode("Creates a member of any type.")]
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only for contracts made by reflection.")]
    private void StoreFieldInsteadOfView(StoredMember member, FieldInfo field)
    {
        JsonPropertyInfo view = member.Json;
        JsonPropertyInfo json = Contract.CreateJsonPropertyInfo(field.FieldType, view.Name);
        json.Get = field.GetValue;
        json.AttributeProvider = view.AttributeProvider;
        json.Order = view.Order;
        json.NumberHandling = view.NumberHandling;
        if (view.ShouldSerialize is { } condition)
        {
            // Setting even null would override the options' condition.
            json.ShouldSerialize = condition;
        }

        Contract.Properties[Contract.Properties.IndexOf(view)] = json;
        (member.Json, member.IsPlain) = (json, true);
    }

    /// <summary>
    /// Whether each new object has a collection of its own in this member, and in no other. Reading must not fill a
    /// static collection, and gains nothing by filling a computed one.
    /// </summary>
    private bool OwnsCollection(StoredMember member)
    {
        if (member.Json.IsExtensionData
            || !IsCollection(member.Json.PropertyType)
            || layout.CreateSample() is not { } one
            || layout.CreateSample() is not { } another)
        {
            return false;
        }

        object? collection = TryGet(member, one);
        return CollectionAccess.CanRefill(collection)
            && collection == TryGet(member, one)
            && collection != TryGet(member, another)
            && !layout.Members.Exists(other => other.IsRead && collection == TryGet(other, one))
            && CanRead(member);
    }

    private static object? TryGet(StoredMember member, object sample)
    {
        try
        {
            return member.Json.Get!(sample);
        }
        catch (Exception)
        {
            // A computed member may fail on an empty object, and then is no collection of its own.
            return null;
        }
    }

    private bool IsCollection(Type type) =>
        type.IsAssignableTo(typeof(IEnumerable))
        && Describe(type) is { Kind: JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary };

    private bool CanRead(StoredMember member) =>
        member.Json.CustomConverter is not null || CanRead(member.Json.PropertyType);

    /// <summary>Reading a member whose type cannot be created would make the whole item unreadable.</summary>
    private bool CanRead(Type type, int depth = 0) => Describe(type) switch
    {
        null => false,
        { Kind: JsonTypeInfoKind.None } or { PolymorphismOptions: not null } => true,
        { Kind: JsonTypeInfoKind.Object } json => !TypeFields.IsLazy(type) && ObjectCreation.MayCreate(json),

        // A collection can be its own element type.
        var json => CollectionAccess.ReadEmpty(json) is not null
            && (depth == NestingMax || CanRead(json.ElementType!, depth + 1)),
    };

    private JsonTypeInfo? Describe(Type type) =>
        given.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out JsonTypeInfo? json) ? json : null;
}
