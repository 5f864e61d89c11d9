using Keelson.Objects.CoreV1;

namespace Keelson.Validation;

/// <summary>
/// Names and quantities of resources (kubernetes, pkg/apis/core/helper/helpers.go; pkg/apis/core/validation).
/// </summary>
internal static class ResourceRules
{
    private const string HugePages = "hugepages-";

    /// <summary>The resources by which a quota limits the number of objects.</summary>
    private static readonly string[] ObjectCountNames =
    [
        "pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
        "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
    ];

    private static readonly string[] QuantityNames =
    [
        "cpu", "memory", "ephemeral-storage", "requests.cpu", "requests.memory", "requests.storage",
        "requests.ephemeral-storage", "limits.cpu", "limits.memory", "limits.ephemeral-storage",
    ];

    public static bool IsHugePages(string name) => name.StartsWith(HugePages, StringComparison.Ordinal);

    /// <summary>Built-in resources, without a domain or with Kubernetes' own.</summary>
    public static bool IsNative(string name) =>
        !name.Contains('/', StringComparison.Ordinal) || name.Contains("kubernetes.io/", StringComparison.Ordinal);

    /// <summary>Requests may be lower than limits.</summary>
    public static bool CanOvercommit(string name) => IsNative(name) && !IsHugePages(name);

    public static bool IsQuotaResource(string name) =>
        QuantityNames.Contains(name) || ObjectCountNames.Contains(name) || IsHugePages(name)
        || name.StartsWith($"requests.{HugePages}", StringComparison.Ordinal);

    public static bool CheckName(string name, FieldPath field, FieldFaults errors)
    {
        IReadOnlyList<string> found = Names.FaultsOfQualifiedName(name);
        if (found.Count == 0 && !name.Contains('/', StringComparison.Ordinal) && name != "storage"
            && !IsQuotaResource(name))
        {
            found = ["must be a standard resource type or fully qualified"];
        }

        errors.InvalidIf(field, name, found);
        return found.Count == 0;
    }

    /// <summary>The name of a resource that containers can request.</summary>
    public static void CheckContainerName(string name, FieldPath field, FieldFaults errors)
    {
        _ = CheckName(name, field, errors);
        if (!name.Contains('/', StringComparison.Ordinal))
        {
            if (name is not ("cpu" or "memory" or "ephemeral-storage") && !IsHugePages(name))
            {
                errors.Invalid(field, name, "must be a standard resource for containers");
            }
        }
        else if (!IsNative(name) && !IsExtended(name))
        {
            errors.Invalid(field, name, "doesn't follow extended resource name standard");
        }
    }

    public static void CheckAmount(string name, Quantity amount, FieldPath field, FieldFaults errors)
    {
        errors.InvalidIfNegative(field, amount);
        if (!amount.IsWhole && (ObjectCountNames.Contains(name) || IsExtended(name)))
        {
            errors.Invalid(field, amount, "must be an integer");
        }
    }

    /// <summary>Checks a quantity, with the messages for volume sizes.</summary>
    public static void CheckBasic(Quantity amount, FieldPath field, FieldFaults errors)
    {
        if (amount < default(Quantity))
        {
            // The message rounds away from zero.
            errors.Invalid(field, -(default(Quantity) - amount).Value, "must be a valid resource quantity");
        }
    }

    public static void CheckPositive(Quantity amount, FieldPath field, FieldFaults errors)
    {
        if (amount <= default(Quantity))
        {
            errors.Invalid(field, amount, "must be greater than zero");
        }
    }

    /// <summary>Limits and requests.</summary>
    public static void Check(
        ResourceRequirements resources,
        FieldPath field,
        FieldFaults errors,
        Action<string, FieldPath, FieldFaults>? checkName = null)
    {
        checkName ??= CheckContainerName;
        foreach ((string name, Quantity amount) in resources.Limits ?? [])
        {
            FieldPath path = field.Child("limits").Key(name);
            checkName(name, path, errors);
            CheckOne(name, amount, path, errors);
        }

        foreach ((string name, Quantity amount) in resources.Requests ?? [])
        {
            FieldPath path = field.Child("requests").Key(name);
            checkName(name, path, errors);
            CheckOne(name, amount, path, errors);
            CheckRequest(name, amount, resources, field, errors);
        }

        string[] names = [.. resources.Limits?.Keys.ToArray() ?? [], .. resources.Requests?.Keys.ToArray() ?? []];
        if (names.Any(IsHugePages) && !names.Any(name => name is "cpu" or "memory"))
        {
            errors.Forbidden(field, "HugePages require cpu or memory");
        }
    }

    private static void CheckOne(string name, Quantity amount, FieldPath field, FieldFaults errors)
    {
        CheckAmount(name, amount, field, errors);
        if (IsHugePages(name) && !IsMultiple(amount, name[HugePages.Length..]))
        {
            errors.Invalid(field, amount, $"{amount} is not positive integer multiple of {name}");
        }
    }

    private static void CheckRequest(
        string name, Quantity amount, ResourceRequirements resources, FieldPath field, FieldFaults errors)
    {
        FieldPath requests = field.Child("requests");
        if (resources.Limits is null || !resources.Limits.TryGetValue(name, out Quantity limit))
        {
            if (!CanOvercommit(name))
            {
                errors.Required(field.Child("limits"), "Limit must be set for non overcommitable resources");
            }
        }
        else if (amount != limit && !CanOvercommit(name))
        {
            errors.Invalid(requests, amount, $"must be equal to {name} limit of {limit}");
        }
        else if (amount > limit)
        {
            errors.Invalid(requests, amount, $"must be less than or equal to {name} limit of {limit}");
        }
    }

    /// <summary>Resources with a domain, such as devices. In quotas they have the prefix "requests.".</summary>
    internal static bool IsExtended(string name) =>
        !IsNative(name) && !name.StartsWith("requests.", StringComparison.Ordinal)
        && Names.FaultsOfQualifiedName($"requests.{name}").Count == 0;

    private static bool IsMultiple(Quantity amount, string pageSize)
    {
        Quantity max = Quantity.Of(long.MaxValue);
        return QuantityText.TryParse(pageSize, out Quantity size, out _)
            && size > default(Quantity) && size.IsWhole && size <= max && amount <= max
            && amount.Value % size.Value == 0;
    }
}
