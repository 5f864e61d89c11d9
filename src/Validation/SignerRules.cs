namespace Keelson.Validation;

/// <summary>Signer names: <c>example.com/signer</c> (kubernetes, pkg/apis/core/validation/names.go).</summary>
internal static class SignerRules
{
    private const int DomainLengthMax = 253;
    private const int LengthMax = DomainLengthMax + 1 + 253 + 63 + 1;

    public static void Check(string signer, FieldPath field, FieldFaults errors)
    {
        if (signer.Length == 0)
        {
            return;
        }

        string[] parts = signer.Split('/');
        if (parts.Length != 2)
        {
            errors.Invalid(
                field, signer, "must be a fully qualified domain and path of the form 'example.com/signer-name'");
            return;
        }

        errors.Strict.LimitLength(field, parts[0], DomainLengthMax);
        CheckLabels(parts[0], Names.FaultsOfDnsLabel, field, errors);
        if (!parts[0].Contains('.', StringComparison.Ordinal))
        {
            errors.Invalid(field, parts[0], "should be a domain with at least two segments separated by dots");
        }

        CheckLabels(parts[1], Names.FaultsOfSubdomain, field, errors);
        if (signer.Length > LengthMax)
        {
            errors.TooLong(field, LengthMax);
        }
    }

    private static void CheckLabels(
        string part, Func<string, IReadOnlyList<string>> errorsOf, FieldPath field, FieldFaults errors)
    {
        // Only the first wrong label is reported.
        if (Array.Find(part.Split('.'), each => errorsOf(each).Count > 0) is { } label)
        {
            errors.InvalidIf(
                field, part, [.. errorsOf(label).Select(error => $"validating label \"{label}\": {error}")]);
        }
    }
}
