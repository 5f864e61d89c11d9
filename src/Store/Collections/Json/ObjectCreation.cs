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
    public static void Choose(ObjectLayout layout, MemberSetters setters)
    {
        JsonTypeInfo contract = layout.Contract;
        if (contract.CreateObject is not null || contract.Type.IsAbstract || !setters.UsesReflection)
        {
            return;
        }

        var chosen = contract.ConstructorAttributeProvider as ConstructorInfo;
        bool isUsable = chosen?.GetParameters().Length
            == contract.Properties.Count(static json => json.AssociatedParameter is not null);
        ConstructorInfo? parameterless = contract.Type.GetConstructor(TypeFields.Declared, Type.EmptyTypes);
        if ((isUsable && (parameterless is null || chosen!.IsDefined(typeof(JsonConstructorAttribute))))
            || HasNamedInstances(contract.Type))
        {
            return;
        }

        // A constructor has nothing to add if every field is read, and it might change or refuse what was stored.
        bool readsEveryField = layout.Fields.TrueForAll(
            field => layout.Members.Exists(member => member.IsBackedBy(field) && setters.CanSet(member)));
        if (parameterless is not null && (readsEveryField || !isUsable))
        {
            ConstructorInvoker constructor = ConstructorInvoker.Create(parameterless);
            contract.CreateObject = () => constructor.Invoke();
        }
        else if (readsEveryField && TypeFields.AreComplete)
        {
            contract.CreateObject = () => RuntimeHelpers.GetUninitializedObject(contract.Type);
        }
    }

    /// <summary>A copy of <c>Status.Paid</c> is not <c>Status.Paid</c>, unless the class defines equality.</summary>
    private static bool HasNamedInstances(Type type) =>
        type.GetConstructors().Length == 0
        && type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType == typeof(object)
        && Array.Exists(
            type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic),
            field => field.FieldType == type);
}
