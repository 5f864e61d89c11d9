using System.Text;
using Keelson.Cel;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Values;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// Evaluates the x-kubernetes-validations that apply to an object (apiextensions-apiserver,
/// pkg/apiserver/schema/cel/validation.go). A method returns false when the budget is used up; no rule runs after that.
/// </summary>
/// <param name="budget">For all rules together.</param>
/// <param name="ratcheted">
/// Receives the failures of values that an update leaves unchanged; null turns ratcheting off.
/// </param>
internal sealed class ExpressionCheck(CelBudget budget, FieldFaults errors, FieldFaults? ratcheted = null)
{
    private const string NoFurtherRules = "no further validation rules will be run";
    private const int MessageBytesMax = 5 * 1024;

    private static readonly CelError NoOldSelf = new($"no such attribute(s): {CompiledRule.OldSelf}");

    /// <param name="value">A whole object; of its metadata, only the names.</param>
    /// <param name="before">Null for a new one.</param>
    /// <param name="errors">Has the errors of the schema's other checks, and receives those of the rules.</param>
    /// <returns>Warnings: the rules that fail only for what has not changed.</returns>
    public static IReadOnlyList<string> Check(
        DocumentObject value, DocumentObject? before, Schema schema, FieldFaults errors)
    {
        if (!schema.HasRules)
        {
            return [];
        }

        // Costs were estimated for values within the schema's limits, and rules expect what is required.
        if (errors.All.Any(static error => error.Reason is "FieldValueNotSupported" or "FieldValueRequired"
            or "FieldValueTooLong" or "FieldValueTooMany" or "FieldValueTypeInvalid"))
        {
            errors.Invalid(
                ValueWalker.Root, FieldValue.Null,
                "some validation rules were not checked because the object was invalid; correct the existing errors to "
                    + "complete validation");
            return [];
        }

        var ratcheted = new FieldFaults();
        new ExpressionCheck(new CelBudget(CelBudget.ForRules), errors, ratcheted)
            .Visit(new ValueLocation(value, before, new SchemaView(schema, IsResource: true), null));
        return [.. ratcheted.All.Select(static error => $"{error.Field}: {error.Message}")];
    }

    public bool CheckDefault(DocumentNode value, DocumentNode? before, SchemaView view, FieldPath field)
    {
        if (view is { HasType: false, Schema.Rules.Count: > 0 } && !value.IsNull)
        {
            errors.Invalid(
                field, view.TypeName,
                "rule compiler initialization error: failed to convert to declType for CEL validation rules");
        }

        return Visit(new ValueLocation(value, before, view, field));
    }

    private static void Report(CompiledRule rule, FieldPath field, FieldValue value, string message, FieldFaults errors)
    {
        switch (rule.Source.Reason)
        {
            case "FieldValueForbidden":
                errors.Forbidden(field, message);
                break;
            case "FieldValueRequired":
                errors.Required(field, message);
                break;
            case "FieldValueDuplicate":
                errors.Duplicate(field, value);
                break;
            default:
                errors.Invalid(field, value, message);
                break;
        }
    }

    private bool Visit(ValueLocation location)
    {
        Schema schema = location.View.Schema;
        if (!schema.HasRules || location.Value.IsNull)
        {
            return true;
        }

        if (schema.Rules.Count > 0 && location.View.HasType && !Evaluate(location))
        {
            return false;
        }

        if (location.Value is DocumentList list && schema.Items is { HasRules: true } items)
        {
            Func<DocumentNode, DocumentNode?> findOld = Correlation.OldItemFinder(location.Before, schema);
            return list.Elements.Index().All(
                item => Visit(location.Below(item.Item, findOld(item.Item), items, location.ErrorPath.At(item.Index))));
        }

        return location.Value is not DocumentObject members
            || members.Members.All(member => VisitMember(location, member.Key, member.Value));
    }

    private bool VisitMember(ValueLocation location, string name, DocumentNode value)
    {
        if (location.View.Schema.Member(name) is not { HasRules: true } schema)
        {
            return true;
        }

        FieldPath field = ValueWalker.Below(location.Field, location.View.HasFields ? name : $"[{name}]");
        ValueLocation below = location.Below(value, (location.Before as DocumentObject)?.Find(name), schema, field);

        // The stored object was converted to the version of the request, so these two always look unchanged.
        return Visit(location.Field is null && name is "apiVersion" or "kind" ? below with { Nearest = null } : below);
    }

    private bool Evaluate(ValueLocation location)
    {
        CelValue? old = location.Before is { IsNull: false } before ? SchemaValues.Wrap(before, location.View) : null;
        CelBindings bindings =
            new CelBindings().Set(CompiledRule.Self, SchemaValues.Wrap(location.Value, location.View));
        foreach (CompiledRule rule in CompiledRule.Of(location.View))
        {
            // Also rules that cost nothing take time.
            budget.Spend(0, 16);
            bool isOptional = rule.Source.OptionalOldSelf == true;
            bindings.Set(CompiledRule.OldSelf, isOptional ? new CelOptional(old) : old ?? NoOldSelf);
            if (rule.Error is not null)
            {
                errors.Invalid(location.ErrorPath, location.View.TypeName, $"rule compile error: {rule.Error}");
            }

            bool applies = old is not null || isOptional || !rule.UsesOldSelf;
            CelResult result = applies && rule.Program is { } program
                ? program.Evaluate(bindings, budget)
                : new(CelBool.True, 0);
            if (Validate(result, rule) is { } error)
            {
                errors.Invalid(location.ErrorPath, location.View.TypeName, error);
            }

            if (budget.IsExceeded || result.IsTooExpensive
                || (result is { IsTrue: false, Error: null } && !Fail(rule, location, bindings)))
            {
                budget.Spend(long.MaxValue / 2, 0);
                return false;
            }
        }

        return true;
    }

    private string? Validate(CelResult result, CompiledRule rule) => result.Error switch
    {
        _ when budget.IsExceeded => $"validation failed due to running out of cost budget, {NoFurtherRules}",
        null => null,
        var error when result.IsTooExpensive =>
            $"'{error}': {NoFurtherRules} due to call cost exceeds limit for rule: {rule.Title}",
        var error when result.Value is CelError { Kind: CelErrorKind.NoOverload } =>
            $"'{error}': call arguments did not match a supported operator, function or macro signature for rule: "
                + rule.Title,
        var error => $"{error} evaluating rule: {rule.Title}",
    };

    private bool Fail(CompiledRule rule, ValueLocation location, CelBindings bindings)
    {
        FieldFaults target = ratcheted is not null && !rule.UsesOldSelf && location.Nearest?.IsUnchanged == true
            ? ratcheted
            : errors;
        FieldPath field = rule.FieldPath.Length == 0
            ? location.ErrorPath
            : FieldPath.Of(location.Field is null ? rule.FieldPath : $"{location.Field}.{rule.FieldPath}");
        CelResult? written = rule.Message?.Evaluate(bindings, budget);
        if (budget.IsExceeded || written?.IsTooExpensive == true)
        {
            // Never ratcheted: the remaining rules would not be checked, and the object would pass.
            errors.Invalid(field, location.View.TypeName, budget.IsExceeded
                ? $"messageExpression evaluation failed due to running out of cost budget, {NoFurtherRules}"
                : $"{NoFurtherRules} due to call cost exceeds limit for messageExpression: "
                    + GoStrings.Quote(rule.Source.MessageExpression));
            return false;
        }

        string message = (written?.Value as CelString)?.Value.Trim() ?? "";
        if (message.Length is 0 or > MessageBytesMax || Encoding.UTF8.GetByteCount(message) > MessageBytesMax
            || message.Contains('\n', StringComparison.Ordinal))
        {
            message = rule.Source.Message.Length > 0 ? rule.Title : $"failed rule: {rule.Title}";
        }

        FieldValue shown = !errors.Features.Has(Feature.ValuesInRuleErrors) ? location.View.TypeName
            : target.IsFull || location.View.TypeName is "object" or "array" ? FieldValue.Omitted
            : Documents.ToFieldValue(location.Value);
        Report(rule, field, shown, message, target);
        return true;
    }

    /// <param name="Value">A part of the object.</param>
    /// <param name="Before">The old value, if the two can be correlated.</param>
    /// <param name="Field">Null for the object itself.</param>
    /// <param name="Nearest">
    /// This part, or its nearest ancestor that has an old value. Never the whole object, whose metadata changes.
    /// </param>
    private sealed record ValueLocation(
        DocumentNode Value, DocumentNode? Before, SchemaView View, FieldPath? Field, Correlation? Nearest = null)
    {
        public FieldPath ErrorPath => Field ?? ValueWalker.Root;

        public ValueLocation Below(DocumentNode value, DocumentNode? before, Schema schema, FieldPath field) => new(
            value, before, SchemaView.Of(schema), field,
            before is null ? Nearest : new Correlation(value, before, schema));
    }
}
