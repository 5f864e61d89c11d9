using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Validation.Apiextensions;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// The status that a definition should have next: which of its names no other kind of its group has, and whether it is
/// served (apiextensions-apiserver, pkg/controller: status, establish, apiapproval).
/// </summary>
internal static class DefinitionStatus
{
    /// <param name="definition">Is not changed.</param>
    /// <param name="approval">Null for a group that needs none.</param>
    /// <param name="violations">Why its schemas are not structural; empty if they are.</param>
    /// <param name="taken">The accepted names of all definitions in its group; read only if its own are not.</param>
    /// <param name="now">For conditions that change.</param>
    public static CustomResourceDefinitionStatus Plan(
        CustomResourceDefinition definition,
        ApiApproval? approval,
        string violations,
        IEnumerable<CustomResourceDefinitionNames> taken,
        DateTimeOffset now)
    {
        CustomResourceDefinitionStatus status = definition.Status.Clone();
        const string NonStructural = DefinitionConditions.NonStructuralSchema;
        if (violations.Length > 0)
        {
            DefinitionConditions.Set(
                status, DefinitionConditions.Of(NonStructural, true, "Violations", violations), now);
        }
        else
        {
            status.Conditions?.RemoveAll(static condition => condition.Type == NonStructural);
        }

        if (approval is not null)
        {
            DefinitionConditions.Set(status, approval.Condition, now);
        }

        bool isEstablished = DefinitionConditions.IsTrue(definition, DefinitionConditions.Established);
        bool isAccepted = DefinitionConditions.IsTrue(definition, DefinitionConditions.NamesAccepted);
        if (!isAccepted || !definition.Spec.Names.DeepEquals(status.AcceptedNames))
        {
            (string Reason, string Message)? conflict = Accept(definition.Spec.Names, status.AcceptedNames, [.. taken]);
            (string reason, string message) = conflict ?? ("NoConflicts", "no conflicts found");
            isAccepted = conflict is null;
            DefinitionConditions.Set(
                status, DefinitionConditions.Of(DefinitionConditions.NamesAccepted, isAccepted, reason, message), now);
        }

        // A kind that is served stays so under its old names.
        if (!isEstablished)
        {
            DefinitionConditions.Set(status, Establish(definition, isAccepted), now);
        }

        return status;
    }

    /// <summary>The write that accepts the names only announces the installation.</summary>
    private static CustomResourceDefinitionCondition Establish(CustomResourceDefinition definition, bool isAccepted)
    {
        const string Accepted = "the initial names have been accepted";
        bool wasAccepted = DefinitionConditions.IsTrue(definition, DefinitionConditions.NamesAccepted);
        (bool isTrue, string reason, string message) =
            !isAccepted ? (false, "NotAccepted", "not all names are accepted")
            : !wasAccepted ? (false, DefinitionConditions.Installing, Accepted)
            : ConversionRules.HasBadBundle(definition.Spec)
                ? (false, "InvalidCABundle", "The conversion webhook CABundle is invalid")
            : (true, "InitialNamesAccepted", Accepted);
        return DefinitionConditions.Of(DefinitionConditions.Established, isTrue, reason, message);
    }

    /// <summary>Accepts each requested name that is free, and returns the last conflict.</summary>
    private static (string Reason, string Message)? Accept(
        CustomResourceDefinitionNames wanted, CustomResourceDefinitionNames own, CustomResourceDefinitionNames[] taken)
    {
        HashSet<string> resources = [.. taken.SelectMany(static names => (string[])
            [names.Plural, names.Singular, .. names.ShortNames ?? []])];
        HashSet<string> kinds = [.. taken.SelectMany(static names => (string[])[names.Kind, names.ListKind])];
        (string, string)? conflict = null;
        bool AreFree(string what, IEnumerable<string> names, HashSet<string> used)
        {
            string[] errors = [.. names.Where(used.Contains).Select(static name => $"\"{name}\" is already in use")];
            if (errors.Length > 0)
            {
                conflict = ($"{what}Conflict", errors is [var only] ? only : $"[{string.Join(", ", errors)}]");
            }

            return errors.Length == 0;
        }

        string Take(string what, string name, string held, HashSet<string> used) =>
            name == held || AreFree(what, [name], used) ? name : held;

        own.Plural = Take("Plural", wanted.Plural, own.Plural, resources);
        own.Singular = Take("Singular", wanted.Singular, own.Singular, resources);
        if (AreFree("ShortNames", (wanted.ShortNames ?? []).Except(own.ShortNames ?? []), resources))
        {
            own.ShortNames = wanted.ShortNames;
        }

        own.Kind = Take("Kind", wanted.Kind, own.Kind, kinds);
        own.ListKind = Take("ListKind", wanted.ListKind, own.ListKind, kinds);
        own.Categories = wanted.Categories;
        return conflict;
    }
}
