using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;
using Keelson.Validation.Apiextensions.Expressions;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// Checks a value against its schema, in the order and words of kube-openapi (pkg/validation/validate). What an update
/// leaves unchanged may stay invalid, so that a schema can become stricter (apiextensions-apiserver,
/// pkg/apiserver/validation/ratcheting.go).
/// </summary>
internal sealed class ValueRules(bool isDefault)
{
    /// <summary>
    /// About a second. The largest object needs a million, but each alternative in a schema multiplies the steps.
    /// </summary>
    private const long StepsMax = 20_000_000;

    private long _steps;

    /// <summary>Whether the value is a whole object, and not its status or a default.</summary>
    private bool _isWhole;

    /// <summary>Whether a whole object's apiVersion or kind has broken a rule, which no update may keep.</summary>
    private bool _hasWrongType;

    /// <summary>The remaining budget for regular expressions, whose steps are much cheaper.</summary>
    private long _patternSteps = 10 * StepsMax;

    /// <param name="value">A whole object, or its status.</param>
    /// <param name="before">The value before an update; else null.</param>
    /// <param name="field">The path of the value in its object; null for the whole.</param>
    public static void Check(
        DocumentNode value, DocumentNode? before, Schema schema, FieldPath? field, FieldFaults errors) =>
        new ValueRules(isDefault: false).Run(value, before, schema, field, errors);

    /// <summary>Upstream does not hold a default to x-kubernetes-int-or-string, only the objects that get it.</summary>
    public static void CheckDefault(DocumentNode value, Schema schema, FieldPath field, FieldFaults errors) =>
        new ValueRules(isDefault: true).Run(value, before: null, schema, field, errors);

    private void Run(DocumentNode value, DocumentNode? before, Schema schema, FieldPath? field, FieldFaults errors)
    {
        _isWhole = field is null;
        var found = new ValueErrors(field, errors.Features);
        Check(new CheckedValue(value, Before: null, Path: null), schema, found);
        if (found.Count > 0 && before is not null)
        {
            found = found.Fork();
            Check(new CheckedValue(value, before, Path: null), schema, found);
        }

        if (_steps > StepsMax || _patternSteps < 0)
        {
            errors.Invalid(
                field ?? ValueWalker.Root,
                FieldValue.Omitted,
                "checking it takes too long: use a smaller object, or fewer alternatives and patterns in the schema");
            return;
        }

        found.CopyTo(errors);
    }

    private void Check(CheckedValue subject, Schema schema, ValueErrors found)
    {
        (DocumentNode value, DocumentNode? before, FieldPath? path) = subject;
        SchemaLimits limits = schema.Limits;
        _steps += 1 + limits.Enum.Count + limits.Required.Count
            + (value is DocumentScalar text ? text.Text.Length / 16 : 0);
        if (_steps > StepsMax)
        {
            return;
        }

        int start = found.Count;
        found.Visited++;
        if (!isDefault || schema.Type != SchemaType.IntOrString)
        {
            ScalarRules.CheckType(value, schema, path, found);
        }

        if (!value.IsNull)
        {
            CheckAlternatives(subject, limits, found);
            ScalarRules.Check(value, schema, path, found, ref _patternSteps);
            CheckList(subject, schema, found);
        }

        ScalarRules.CheckEnum(value, limits.Enum, path, found);
        CheckObject(subject, schema, found);
        bool mayKeepErrors = path is not null || !_hasWrongType;
        if (found.Count > start && mayKeepErrors && before is not null && IsUnchanged(value, before, schema))
        {
            found.DropAfter(start);
        }
    }

    /// <summary>The order of a keyed list does not count.</summary>
    private static bool IsUnchanged(DocumentNode value, DocumentNode before, Schema schema) =>
        value.DeepEquals(before) || new Correlation(value, before, schema).IsUnchanged;

    private void CheckList(CheckedValue subject, Schema schema, ValueErrors found)
    {
        if (subject.Value is not DocumentList { Elements: var items })
        {
            return;
        }

        // Only the items of a keyed list can be matched with their old values.
        ILookup<string, DocumentNode>? old = schema.ListType == ListType.Map && subject.Before is DocumentList before
            ? before.Elements.ToLookup(item => Documents.TextOf(ListKeys.Of(item, schema)))
            : null;
        FieldPath path = subject.Path ?? FieldPath.Of("");
        for (int index = 0; schema.Items is not null && index < items.Count && _steps <= StepsMax; index++)
        {
            DocumentNode? same = old?[Documents.TextOf(ListKeys.Of(items[index], schema))].FirstOrDefault();
            Check(new CheckedValue(items[index], same, path.At(index)), schema.Items, found);
        }

        ScalarRules.CheckCount(
            items.Count, (schema.Limits.MinItems, schema.Limits.MaxItems), "items", subject.Path, found);
    }

    private void CheckObject(CheckedValue subject, Schema schema, ValueErrors found)
    {
        if (subject.Value is not DocumentObject value)
        {
            return;
        }

        SchemaLimits limits = schema.Limits;
        ScalarRules.CheckCount(
            value.Members.Count, (limits.MinProperties, limits.MaxProperties), "properties", subject.Path, found);
        _steps += value.Members.Count;
        foreach ((string name, DocumentNode member) in value.Members)
        {
            if (schema.Member(name) is { } own)
            {
                CheckMember(subject, name, member, own, found);
            }
            else if (schema.AllowsOthers == false)
            {
                Forbid(name, subject.Path, found);
            }
        }

        foreach (string name in limits.Required)
        {
            if (!value.Members.ContainsKey(name))
            {
                found.Add(ValueWalker.Below(subject.Path, name), static (errors, field, _) => errors.Required(field));
            }
        }
    }

    /// <summary>
    /// The stored object was converted to the version of the request, so its apiVersion and kind always look unchanged
    /// (ratcheting.go: SubPropertyValidator).
    /// </summary>
    private void CheckMember(CheckedValue owner, string name, DocumentNode member, Schema schema, ValueErrors found)
    {
        bool isType = _isWhole && owner.Path is null && name is "apiVersion" or "kind";
        DocumentNode? before = isType ? null : (owner.Before as DocumentObject)?.Find(name);
        int start = found.Count;
        Check(new CheckedValue(member, before, ValueWalker.Below(owner.Path, name)), schema, found);
        _hasWrongType |= isType && found.Count > start;
    }

    private static void Forbid(string member, FieldPath? path, ValueErrors found) => found.Add(
        path, (errors, field, name) => errors.Invalid(
            field, member, $"{name}.{member} in body is a forbidden property"));

    private void CheckAlternatives(CheckedValue subject, SchemaLimits limits, ValueErrors found)
    {
        if (ReferenceEquals(limits, SchemaLimits.None))
        {
            return;
        }

        if (limits.AnyOf.Count > 0 && Try(subject, limits.AnyOf, found) is (0, { } closest))
        {
            found.Must(subject.Path, "validate at least one schema (anyOf)");
            found.Merge(closest);
        }

        if (limits.OneOf.Count > 0 && Try(subject, limits.OneOf, found) is (not 1 and var valid, var best))
        {
            string how = valid == 0 ? "Found none valid" : $"Found {valid} valid alternatives";
            found.Must(subject.Path, $"validate one and only one schema (oneOf). {how}");
            found.Merge(valid == 0 ? best! : found.Fork());
        }

        CheckAll(subject, limits.AllOf, found);
        if (limits.Not is { } not && Try(subject, [not], found).Valid == 1)
        {
            found.Must(subject.Path, "not validate the schema (not)");
        }
    }

    private void CheckAll(CheckedValue subject, IReadOnlyList<Schema> all, ValueErrors found)
    {
        int failed = 0;
        foreach (Schema schema in all)
        {
            int start = found.Count;
            Check(subject, schema, found);
            failed += found.Count > start ? 1 : 0;
        }

        if (failed > 0)
        {
            found.Must(
                subject.Path, $"validate all the schemas (allOf){(failed == all.Count ? ". None validated" : "")}");
        }
    }

    /// <summary>How many alternatives hold, and the errors of the one that came closest among the others.</summary>
    private (int Valid, ValueErrors? Closest) Try(CheckedValue subject, IReadOnlyList<Schema> all, ValueErrors found)
    {
        (int valid, ValueErrors? closest) = (0, null);
        foreach (Schema schema in all.TakeWhile(_ => _steps <= StepsMax))
        {
            ValueErrors own = found.Fork();
            Check(subject with { Before = null }, schema, own);
            valid += own.Count == 0 ? 1 : 0;
            if (own.Count > 0 && own.Visited > (closest?.Visited ?? 0))
            {
                closest = own;
            }
        }

        return (valid, closest ?? found.Fork());
    }

    /// <param name="Before">The stored value at the same path, if there is one.</param>
    /// <param name="Path">From the value at which the check began.</param>
    private readonly record struct CheckedValue(DocumentNode Value, DocumentNode? Before, FieldPath? Path);
}
