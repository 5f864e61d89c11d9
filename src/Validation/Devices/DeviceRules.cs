using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>
/// Rules that all device types share: names, selectors and configurations (kubernetes, pkg/apis/resource/validation).
/// </summary>
internal static class DeviceRules
{
    public const int ItemsMax = 32;

    private const int PoolLengthMax = 253;
    private const int IdentifierLengthMax = 32;
    private const int ExpressionLengthMax = 10 * 1024;
    private const int ParametersLengthMax = 10 * 1024;

    /// <summary>From 1.35 on these rules give the errors of Kubernetes' declarative validation.</summary>
    public static bool IsDeclarative(FieldFaults errors) => errors.Features.Has(Feature.DeclarativeDeviceErrors);

    public static void RefuseEmpty(FieldPath field, string detail, FieldFaults errors)
    {
        if (IsDeclarative(errors))
        {
            errors.Invalid(field, "", detail);
        }
        else
        {
            errors.Required(field, detail);
        }
    }

    /// <summary>Checks the number of items and each item. From 1.35 on, an overlong list is only counted.</summary>
    /// <returns>The items that were checked.</returns>
    public static List<T> CheckList<T>(
        List<T>? items, int countMax, FieldPath field, FieldFaults errors, Action<T, FieldPath> check)
    {
        List<T> visited = items is null || (items.Count > countMax && IsDeclarative(errors)) ? [] : items;
        for (int index = 0; index < visited.Count; index++)
        {
            check(visited[index], field.At(index));
        }

        if (items?.Count > countMax)
        {
            errors.TooMany(field, items.Count, countMax);
        }

        return visited;
    }

    /// <summary>Checks a list whose items have unique keys.</summary>
    public static List<T> CheckSet<T>(
        List<T>? items, KeyedListLimits<T> shape, FieldPath field, FieldFaults errors, Action<T, FieldPath> check)
    {
        List<T> visited = CheckList(items, shape.CountMax, field, errors, check);
        CheckUnique(visited.Select(shape.KeyOf), shape.KeyField, field, errors);
        return visited;
    }

    /// <summary>Checks that names are unique.</summary>
    /// <param name="child">The name's field in an item; null if the item is the name.</param>
    private static void CheckUnique(IEnumerable<string>? names, string? child, FieldPath field, FieldFaults errors)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        int index = 0;
        foreach (string name in names ?? [])
        {
            FieldPath path = field.At(index++);
            if (!seen.Add(name))
            {
                errors.Duplicate(child is null || IsDeclarative(errors) ? path : path.Child(child), name);
            }
        }
    }

    /// <summary>A pool name consists of DNS subdomains, separated by slashes.</summary>
    public static void CheckPool(string pool, FieldPath field, FieldFaults errors)
    {
        if (pool.Length == 0)
        {
            errors.Required(field);
            return;
        }

        errors.LimitLength(field, pool, PoolLengthMax);
        foreach (string part in pool.Split('/'))
        {
            errors.InvalidIf(field, part, Names.FaultsOfSubdomain(part));
        }
    }

    /// <summary>Names of attributes and capacities: <c>memory</c> or <c>driver.example.com/memory</c>.</summary>
    public static void CheckQualifiedName(string name, FieldPath field, FieldFaults errors)
    {
        string[] parts = name.Split('/');
        if (name.Length == 0 && !IsDeclarative(errors))
        {
            errors.Required(field, "name required");
        }
        else if (parts.Length == 1)
        {
            CheckIdentifier(name, field, errors);
        }
        else if (parts.Length == 2)
        {
            if (parts[0].Length == 0)
            {
                RefuseEmpty(field, "the domain must not be empty", errors);
            }
            else
            {
                VolumeSourceRules.CheckDriver(parts[0], field, errors);
            }

            if (parts[1].Length == 0)
            {
                RefuseEmpty(field, "the name must not be empty", errors);
            }
            else
            {
                CheckIdentifier(parts[1], field, errors);
            }
        }
    }

    public static void CheckSelectors(List<DeviceSelector>? selectors, FieldPath field, FieldFaults errors) =>
        CheckList(selectors, ItemsMax, field, errors, (selector, path) =>
        {
            FieldPath expression = path.Child("cel").Child("expression");
            if (selector.Cel is null)
            {
                errors.Required(path.Child("cel"));
            }
            else if (System.Text.Encoding.UTF8.GetByteCount(selector.Cel.Expression) > ExpressionLengthMax)
            {
                errors.TooLong(expression, ExpressionLengthMax);
            }
            else
            {
                DeviceSelectors.Check(selector.Cel.Expression, expression, errors);
            }
        });

    /// <summary>The conditions that a pod waits for, and those that end the wait: each list needs the other.</summary>
    public static void CheckBinding(List<string>? awaited, List<string>? failures, FieldPath field, FieldFaults errors)
    {
        const int ConditionsMax = 4;
        (FieldPath first, FieldPath second) =
            (field.Child("bindingConditions"), field.Child("bindingFailureConditions"));
        foreach ((List<string>? types, FieldPath list) in new[] { (awaited, first), (failures, second) })
        {
            CheckList(types, ConditionsMax, list, errors, (type, path) =>
                errors.InvalidIf(path, type, Names.FaultsOfQualifiedName(type)));
            // Unlike in a set, duplicates are also reported if the list is overlong.
            CheckUnique(types, null, list, errors);
        }

        foreach ((int index, string type) in (failures ?? []).Index().Where(
            each => awaited?.Contains(each.Item) == true))
        {
            errors.Invalid(second.At(index), type, "bindingFailureConditions must not overlap with bindingConditions");
        }

        if (awaited is null or [] && failures is [_, ..])
        {
            errors.Invalid(first, awaited, "bindingConditions are required to use bindingFailureConditions");
        }
        else if (awaited is [_, ..] && failures is null or [])
        {
            errors.Invalid(second, failures, "bindingFailureConditions are required to use bindingConditions");
        }
    }

    public static void CheckSettings(OpaqueDeviceConfiguration? settings, FieldPath field, FieldFaults errors)
    {
        if (settings is null)
        {
            errors.Required(field);
            return;
        }

        VolumeSourceRules.CheckDriver(settings.Driver, field.Child("driver"), errors);
        CheckJson(settings.Parameters, field.Child("parameters"), errors);
    }

    public static void CheckJson(RawJson? json, FieldPath parameters, FieldFaults errors)
    {
        if (json is null || json.Utf8.Span.SequenceEqual("null"u8))
        {
            errors.Required(parameters);
        }
        else if (json.Utf8.Length > ParametersLengthMax)
        {
            errors.TooLong(parameters, ParametersLengthMax);
        }
        else if (json.Utf8.Span is not [(byte)'{', ..])
        {
            errors.Invalid(parameters, "<value omitted>", "must be a valid JSON object");
        }
    }

    private static void CheckIdentifier(string name, FieldPath field, FieldFaults errors)
    {
        errors.LimitLength(field, name, IdentifierLengthMax);
        if (name.Length == 0 || char.IsAsciiDigit(name[0]) || !name.All(static character =>
            char.IsAsciiLetterOrDigit(character) || character == '_'))
        {
            errors.Invalid(
                field,
                name,
                "a valid C identifier must start with alphabetic character or '_', followed by a string of "
                    + "alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for "
                    + "validation is '[A-Za-z_][A-Za-z0-9_]*')");
        }
    }
}
