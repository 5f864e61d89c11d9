using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateLimitRange.</summary>
internal sealed class LimitRangeRules : RulesOf<LimitRange>
{
    protected override void Check(LimitRange value, FieldFaults errors)
    {
        HashSet<string> types = new(StringComparer.Ordinal);
        for (int index = 0; index < (value.Spec.Limits?.Count ?? 0); index++)
        {
            LimitRangeItem limit = value.Spec.Limits![index];
            FieldPath field = FieldPath.Of("spec", "limits").At(index);
            CheckType(limit.Type, field.Child("type"), errors);
            if (!types.Add(limit.Type))
            {
                errors.Duplicate(field.Child("type"), limit.Type);
            }

            CheckNames(limit, field, errors);
            string[] names =
            [
                .. new[] { limit.Max, limit.Min, limit.Default, limit.DefaultRequest, limit.MaxLimitRequestRatio }
                    .SelectMany(amounts => amounts?.Keys.ToArray() ?? []).Distinct(),
            ];
            foreach (string name in names)
            {
                CheckOrder(limit, name, field, errors);
                CheckRatio(limit, name, field.Child("maxLimitRequestRatio").Key(name), errors);
            }
        }
    }

    private static void CheckType(string type, FieldPath field, FieldFaults errors)
    {
        IReadOnlyList<string> found = Names.FaultsOfQualifiedName(type);
        errors.InvalidIf(field, type, found);
        if (found.Count == 0 && type is not ("Pod" or "Container" or "PersistentVolumeClaim")
            && !type.Contains('/', StringComparison.Ordinal))
        {
            errors.Invalid(field, type, "must be a standard limit type or fully qualified");
        }
    }

    private static void CheckNames(LimitRangeItem limit, FieldPath field, FieldFaults errors)
    {
        const string Detail = "may not be specified when `type` is 'Pod'";
        CheckNames(limit.Max, limit.Type, field.Child("max"), errors);
        CheckNames(limit.Min, limit.Type, field.Child("min"), errors);
        if (limit is { Type: "Pod", Default.Count: > 0 })
        {
            errors.Forbidden(field.Child("default"), Detail);
        }

        if (limit is { Type: "Pod", DefaultRequest.Count: > 0 })
        {
            errors.Forbidden(field.Child("defaultRequest"), Detail);
        }

        if (limit.Type != "Pod")
        {
            CheckNames(limit.Default, limit.Type, field.Child("default"), errors);
            CheckNames(limit.DefaultRequest, limit.Type, field.Child("defaultRequest"), errors);
        }

        if (limit.Type == "PersistentVolumeClaim"
            && limit.Min?.ContainsKey("storage") != true && limit.Max?.ContainsKey("storage") != true)
        {
            errors.Required(
                field.Child("limits"),
                "either minimum or maximum storage value is required, but neither was provided");
        }

        CheckNames(limit.MaxLimitRequestRatio, limit.Type, field.Child("maxLimitRequestRatio"), errors);
    }

    private static void CheckNames(
        Dictionary<string, Quantity>? amounts, string type, FieldPath field, FieldFaults errors)
    {
        foreach (string name in amounts?.Keys.ToArray() ?? [])
        {
            if (type is "Pod" or "Container")
            {
                ResourceRules.CheckContainerName(name, field.Key(name), errors);
            }
            else
            {
                _ = ResourceRules.CheckName(name, field.Key(name), errors);
            }
        }
    }

    /// <summary>Minimum, default request, default limit and maximum must be in ascending order.</summary>
    private static void CheckOrder(LimitRangeItem limit, string name, FieldPath field, FieldFaults errors)
    {
        Quantity? min = Find(limit.Min, name);
        Quantity? max = Find(limit.Max, name);
        Quantity? allowed = limit.Type == "Pod" ? null : Find(limit.Default, name);
        Quantity? request = limit.Type == "Pod" ? null : Find(limit.DefaultRequest, name);
        FieldPath requests = field.Child("defaultRequest").Key(name);
        FieldPath defaults = field.Child("default").Key(name);
        ReadOnlySpan<(Quantity? Low, Quantity? High, FieldPath Field, Quantity? Shown, string Words)> pairs =
        [
            (min, max, field.Child("min").Key(name), min, "min value {0} is greater than max value {1}"),
            (min, request, requests, request, "min value {0} is greater than default request value {1}"),
            (request, max, requests, request, "default request value {0} is greater than max value {1}"),
            (request, allowed, requests, request, "default request value {0} is greater than default limit value {1}"),
            (min, allowed, defaults, min, "min value {0} is greater than default value {1}"),
            (allowed, max, defaults, max, "default value {0} is greater than max value {1}"),
        ];
        foreach ((Quantity? low, Quantity? high, FieldPath path, Quantity? shown, string words) in pairs)
        {
            if (low is { } lower && high is { } upper && lower > upper)
            {
                errors.Invalid(path, shown!.Value, string.Format(CultureInfo.InvariantCulture, words, lower, upper));
            }
        }

        if (allowed is { } limited && request is { } asked && limited != asked && !ResourceRules.CanOvercommit(name))
        {
            errors.Invalid(
                requests, asked, $"default value {limited} must equal to defaultRequest value {asked} in {name}");
        }
    }

    private static void CheckRatio(LimitRangeItem limit, string name, FieldPath field, FieldFaults errors)
    {
        if (Find(limit.MaxLimitRequestRatio, name) is not { } ratio)
        {
            return;
        }

        if (ratio < Quantity.Of(1))
        {
            errors.Invalid(field, ratio, $"ratio {ratio} is less than 1");
        }

        if (Find(limit.Min, name) is { } min && Find(limit.Max, name) is { } max)
        {
            double highest = InMilli(max) / InMilli(min);
            if (InMilli(ratio) / 1000 > highest)
            {
                string shown = double.IsInfinity(highest)
                    ? "-Inf"
                    : highest.ToString("F6", CultureInfo.InvariantCulture);
                FieldFaults target = double.IsInfinity(highest) ? errors.Strict : errors;
                target.Invalid(field, ratio, $"ratio {ratio} is greater than max/min = {shown}");
            }
        }
    }

    /// <summary>Whole numbers divide exactly: 0.3 / 0.1 is less than 3, but 300 / 100 is not.</summary>
    private static double InMilli(Quantity amount) => Math.Round(amount.ToDouble() * 1000);

    private static Quantity? Find(Dictionary<string, Quantity>? amounts, string name) =>
        amounts?.TryGetValue(name, out Quantity amount) == true ? amount : null;
}
