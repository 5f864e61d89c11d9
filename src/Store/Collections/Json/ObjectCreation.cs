using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>Chooses how reading creates an object that has no public parameterless constructor.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = TypeFields.Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "Only for contracts made by reflection.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = TypeFields.Trimmed)]
internal static class ObjectCreation
{
    /// <returns>Whether reading can create the object.</returns>
    public static bool Choose(ObjectLayout layout, MemberSetters setters)
    {
        JsonTypeInfo contract = layout.Contract;
        if (contract.CreateObject is null && MayBeReplaced(contract) && Replacement(layout, setters) is { } create)
        {
            contract.CreateObject = create;
        }

        if (IsUsable(contract))
        {
            return true;
        }

        // The serializer's own exception for this could not be told from one that a setter throws.
        if (contract.ConstructorAttributeProvider is not null && !contract.Type.IsAbstract)
        {
            contract.CreateObject = () => throw new NotSupportedException(
                $"expected a member of {contract.Type.Name} for each parameter of its constructor");
        }

        return false;
    }

    /// <summary>False if no contract that is derived from this one can create an object.</summary>
    public static bool MayCreate(JsonTypeInfo given) => IsUsable(given) || MayBeReplaced(given);

    private static bool IsUsable(JsonTypeInfo contract) =>
        contract.CreateObject is not null
        || (!contract.Type.IsAbstract
            && (contract.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length
            == contract.Properties.Count(static json => json.AssociatedParameter is { IsMemberInitializer: false }));

    private static bool MayBeReplaced(JsonTypeInfo contract) =>
        MemberSetters.MayUsePrivateState(contract) && !contract.Type.IsAbstract && !HasNamedInstances(contract.Type);

    private static Func<object>? Replacement(ObjectLayout layout, MemberSetters setters)
    {
        JsonTypeInfo contract = layout.Contract;
        bool isUsable = IsUsable(contract);
        ConstructorInfo? parameterless = contract.Type.GetConstructor(TypeFields.Declared, Type.EmptyTypes);
        if (isUsable
            && (parameterless is null
                || contract.ConstructorAttributeProvider!.IsDefined(typeof(JsonConstructorAttribute), false)))
        {
            return null;
        }

        // A constructor has nothing to add if every field is read, and it might change or refuse what was stored.
        bool readsEveryField = layout.Fields.TrueForAll(
            field => layout.Members.Exists(member => member.IsBackedBy(field) && setters.CanSet(member)));
        if (parameterless is not null)
        {
            ConstructorInvoker constructor = ConstructorInvoker.Create(parameterless);
            return readsEveryField || !isUsable ? () => constructor.Invoke() : null;
        }

        return readsEveryField && TypeFields.AreComplete
            ? () => RuntimeHelpers.GetUninitializedObject(contract.Type)
            : null;
    }

    /// <summary>A copy of <c>Status.Paid</c> is not <c>Status.Paid</c>, unless the class defines equality.</summary>
    private static bool HasNamedInstances(Type type) =>
        type.GetConstructors().Length == 0
        && type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType == typeof(object)
        && Array.Exists(
            type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic),
            field => field.FieldType == type);
}
