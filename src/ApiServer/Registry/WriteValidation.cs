using System.Text.RegularExpressions;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Rules;
using Keelson.Objects.Warnings;
using Keelson.Validation.Apiextensions;
using Keelson.Validation.Warnings;

namespace Keelson.ApiServer.Registry;

/// <summary>Validates the object of a write, and warns about a valid one (apiserver, pkg/registry/rest).</summary>
internal static partial class WriteValidation
{
    public static StatusError? Run(AdmissionRequest admitted)
    {
        (KubernetesObject value, KubernetesObject? before, WriteRequest request) =
            (admitted.Value, admitted.Before, admitted.Write);
        IReadOnlyList<FieldFault> errors = Check(value, before, request);
        if (errors.Count > 0 && before is { Kind.Custom: null } && MayKeepErrors(errors))
        {
            // An object that was stored under older rules may keep its errors, or it could never lose a finalizer.
            errors = WithoutStored(errors, StoredErrorsOf(before, request));
        }

        if (errors.Count > 0)
        {
            errors = Leniency.Apply(errors, request.Warnings);
        }

        if (admitted.Errors.Count > 0)
        {
            errors = [.. admitted.Errors, .. errors];
        }

        if (errors.Count == 0 && request.Warnings is { } warnings)
        {
            foreach (string text in WarningsOf(value, before, request))
            {
                warnings.Add(text);
            }
        }

        return StatusErrors.InvalidIfAny(value, errors);
    }

    /// <summary>For a custom object that names another apiVersion or kind.</summary>
    public static StatusError RefuseType(AdmissionRequest admitted, TypeMeta type)
    {
        (KubernetesObject value, FeatureSet features) = (admitted.Value, admitted.Write.Features);
        IReadOnlyList<FieldFault> errors = CustomObjectRules.CheckType(value, admitted.Before, type, features);
        return StatusErrors.ChangedType(type, value.Metadata.Name, errors);
    }

    /// <summary>An error without a field refuses the request as such, or stands for errors that were cut off.</summary>
    private static bool MayKeepErrors(IReadOnlyList<FieldFault> errors) => errors[^1].Field != "[]";

    /// <summary>An element's error moves with it in its list. Each stored error excuses only one such error.</summary>
    private static FieldFault[] WithoutStored(IReadOnlyList<FieldFault> errors, IReadOnlyList<FieldFault> stored)
    {
        List<FieldFault> moved = [.. stored.Except(errors).Select(WithoutIndexes)];
        return [.. errors.Except(stored).Where(error => !moved.Remove(WithoutIndexes(error)))];

        static FieldFault WithoutIndexes(FieldFault error) => error with { Field = Index().Replace(error.Field, "") };
    }

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();

    private static IReadOnlyList<FieldFault> StoredErrorsOf(KubernetesObject stored, WriteRequest request) =>
        request.Rules is null ? request.Kind.Strategy.CheckStored(stored, request) : Check(stored, stored, request);

    private static IReadOnlyList<FieldFault> Check(
        KubernetesObject value, KubernetesObject? before, WriteRequest request) => request.Rules is { } view
        ? KindRules.Check(
            view.FromStored(value),
            before is null ? null : view.FromStored(before),
            Names.FaultsOfSubdomain,
            request.Features)
        : request.Kind.Strategy.Check(value, before, request);

    private static IEnumerable<string> WarningsOf(
        KubernetesObject value, KubernetesObject? before, WriteRequest request)
    {
        ObjectStrategy strategy = request.Kind.Strategy;
        FeatureSet features = request.Features;
        return before is null
            ? [.. strategy.WarnOnCreate(value), .. KindWarnings.Of(value, features), .. strategy.Warn(value, features)]
            : request.Subresource == "status" ? KindWarnings.OfStatus(value)
            : request.Subresource is not ("" or "scale") ? []
            : value is CustomObject
                ? DefinitionWarnings.OfFinalizers(
                    (value.Metadata.Finalizers ?? []).Except(before.Metadata.Finalizers ?? []))
            : KindWarnings.OfUpdate(value, before, features).Concat(strategy.WarnOnUpdate(value, before))
                .Concat(strategy.Warn(value, features));
    }
}
