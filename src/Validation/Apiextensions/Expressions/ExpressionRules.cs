using Keelson.Cel;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// The x-kubernetes-validations of a schema that is being written: well-formed, well-typed, and not too expensive for
/// the largest object (apiextensions-apiserver, pkg/apis/apiextensions/validation: validation.go, cel_validation.go).
/// </summary>
internal sealed class ExpressionRules
{
    private const string Name = "x-kubernetes-validations";
    private const ulong RuleCostMax = 10_000_000;
    private const ulong TotalCostMax = 100_000_000;
    private const int ContributorsMax = 4;

    /// <summary>About a second of compiling. Large definitions in use take some thousand steps.</summary>
    private const long StepsMax = 1_000_000;

    private static readonly string[] Reasons =
        ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];

    private static readonly Schema Fieldless = new SchemaCompiler().Compile(new JSONSchemaProps());

    private readonly FieldFaults _errors;
    private readonly SchemaSizes _sizes = new();
    private readonly List<(FieldPath Field, ulong Cost)> _costs = [];
    private long _steps;

    private ExpressionRules(FieldFaults errors) => _errors = errors;

    /// <param name="field">Where the schema stands in the definition.</param>
    /// <param name="sound">Only there are rules compiled.</param>
    public static void Check(Schema root, FieldPath field, ValidSchemaParts sound, FieldFaults errors)
    {
        var top = new RuleLocation(new SchemaView(root, IsResource: true), field, CountMax: 1);
        int start = errors.Count;
        CheckDefaults(top, sound.OfDefaults(), new CelBudget(CelBudget.ForRules), errors);
        bool hasValidDefaults = sound.HasValidStructureAndDefaults && !errors.RefusesSince(start);
        List<RuleLocation> wellFormed = [];
        CheckWellFormed(top, wellFormed, errors);
        if (hasValidDefaults)
        {
            var rules = new ExpressionRules(errors);
            wellFormed.FindAll(location => sound.Contains(location.Field)).ForEach(rules.Compile);
            rules.CheckTotal(field);
        }
    }

    /// <summary>Checks rules that stand where none are allowed.</summary>
    public static void CheckUnused(List<ValidationRule> rules, FieldPath field, FieldFaults errors)
    {
        foreach ((int index, ValidationRule rule) in rules.Index())
        {
            CheckTexts(rule, field.Child(Name).At(index), errors);
            CheckReport(rule, Fieldless, field.Child(Name).At(index), errors);
        }
    }

    private static bool HasLineBreak(string text) => text.AsSpan().ContainsAny('\n', '\r');

    private static ulong Times(ulong cost, ulong count) => ulong.CreateSaturating((UInt128)cost * count);

    /// <summary>A default must be valid both as a new value and as an unchanged one.</summary>
    private static void CheckDefaults(
        RuleLocation location, ValidSchemaParts sound, CelBudget budget, FieldFaults errors)
    {
        if (location.View.Schema.Default is { } value && sound.Contains(location.Field.Child("default")))
        {
            int start = errors.Count;
            var check = new ExpressionCheck(budget, errors);
            if (check.CheckDefault(value, value, location.View, location.Field.Child("default"))
                && !errors.RefusesSince(start))
            {
                check.CheckDefault(value, null, location.View, location.Field.Child("default"));
            }
        }

        foreach (RuleLocation below in location.View.HasFields ? location.Below() : [])
        {
            if (!budget.IsExceeded)
            {
                CheckDefaults(below, sound, budget, errors);
            }
        }
    }

    /// <param name="location">Checked with its descendants, which come first.</param>
    /// <param name="wellFormed">Receives the locations with rules at and below which nothing is wrong.</param>
    private static void CheckWellFormed(RuleLocation location, List<RuleLocation> wellFormed, FieldFaults errors)
    {
        int start = errors.Count;
        foreach (RuleLocation below in location.Below())
        {
            CheckWellFormed(below, wellFormed, errors);
        }

        foreach ((int index, ValidationRule rule) in location.View.Schema.Rules.Index())
        {
            CheckTexts(rule, location.Field.Child(Name).At(index), errors);
            CheckReport(rule, location.View.Schema, location.Field.Child(Name).At(index), errors);
        }

        if (!errors.RefusesSince(start) && location.View.Schema.Rules.Count > 0)
        {
            wellFormed.Add(location);
        }
    }

    private static void CheckTexts(ValidationRule rule, FieldPath field, FieldFaults errors)
    {
        string message = rule.Message.Trim();
        if (string.IsNullOrWhiteSpace(rule.Rule))
        {
            errors.Required(field.Child("rule"), "rule is not specified");
        }
        else if (rule.Message.Length > 0)
        {
            errors.InvalidIf(
                field.Child("message"), rule.Message,
                message.Length == 0
                    ? "must be non-empty if specified"
                    : HasLineBreak(message) ? "must not contain line breaks" : null);
        }
        else if (HasLineBreak(rule.Rule.Trim()))
        {
            errors.Required(field.Child("message"), "message must be specified if rule contains line breaks");
        }

        if (rule.MessageExpression.Length > 0 && string.IsNullOrWhiteSpace(rule.MessageExpression))
        {
            errors.Required(field.Child("messageExpression"), "messageExpression must be non-empty if specified");
        }
    }

    private static void CheckReport(ValidationRule rule, Schema schema, FieldPath field, FieldFaults errors)
    {
        if (rule.Reason is { } reason && !Reasons.Contains(reason))
        {
            errors.NotSupported(field.Child("reason"), reason, Reasons);
        }

        string path = rule.FieldPath;
        field = field.Child("fieldPath");
        errors.InvalidIf(
            field, path, path.Length > 0 && string.IsNullOrWhiteSpace(path) ? "must be non-empty if specified" : null);
        errors.InvalidIf(field, path, HasLineBreak(path) ? "must not contain line breaks" : null);
        errors.InvalidIf(field, path, RuleFieldPath.Resolve(path, schema) is null ? "must be a valid path" : null);
    }

    private static FieldValue ToFieldValue(ValidationRule rule) => FieldValue.Of(rule, ValidationRule.WriteJson);

    private static string Excess(string what, ulong cost, ulong costMax)
    {
        double factor = (double)cost / costMax;
        string shown = factor > 100
            ? "more than 100"
            : factor.ToString(factor < 1.5 ? "F6" : "F1", CultureInfo.InvariantCulture);
        return $"{what} exceeds budget by factor of {shown}x (try simplifying the rule, or adding maxItems, "
            + "maxProperties, and maxLength where arrays, maps, and strings are declared)";
    }

    private void Compile(RuleLocation location)
    {
        FieldPath field = location.Field.Child(Name);
        if (!location.View.HasType)
        {
            _errors.Internal(
                field,
                $"internal error: failed to construct type information for {Name} rules: unable to convert structural "
                    + "schema to CEL declarations");
            return;
        }

        for (int index = 0; index < location.View.Schema.Rules.Count && _steps <= StepsMax; index++)
        {
            var rule = new CompiledRule(
                location.View.Schema.Rules[index], location.View, CelEnvironment.ForNewIn(_errors.Features));
            _steps += rule.Steps;
            CheckCompiled(rule, location, field.At(index));
        }
    }

    private void CheckCompiled(CompiledRule rule, RuleLocation location, FieldPath field)
    {
        CheckExpression(rule.Program, rule.Error, "rule", location.CountMax ?? (ulong)_sizes.CountMax(location.View));
        CheckExpression(rule.Message, rule.MessageError, "messageExpression", 1);
        if (rule.UsesOldSelf && location.Uncorrelated is { } list)
        {
            _errors.Invalid(
                field.Child("rule"), rule.Source.Rule,
                $"oldSelf cannot be used on the uncorrelatable portion of the schema within {list}");
        }
        else if (!rule.UsesOldSelf && rule.Source.OptionalOldSelf is { } isOptional)
        {
            _errors.Invalid(
                field.Child("optionalOldSelf"), isOptional, "may not be set if oldSelf is not used in rule");
        }

        void CheckExpression(CelProgram? program, string? error, string name, ulong count)
        {
            ulong cost = Times(program?.EstimateCost(path => _sizes.At(location.View, path)).Max ?? 0, count);
            _costs.Add((field.Child(name), cost));
            if (error is not null)
            {
                _errors.Invalid(field.Child(name), ToFieldValue(rule.Source), error);
            }
            else if (cost > RuleCostMax)
            {
                _errors.Forbidden(field.Child(name), Excess($"estimated {name} cost", cost, RuleCostMax));
            }
        }
    }

    private void CheckTotal(FieldPath root)
    {
        if (_steps > StepsMax)
        {
            _errors.Forbidden(root, $"the {Name} rules take more than {StepsMax} steps to compile; simplify them");
        }

        ulong total = ulong.CreateSaturating(_costs.Aggregate(UInt128.Zero, static (sum, rule) => sum + rule.Cost));
        if (total <= TotalCostMax)
        {
            return;
        }

        foreach ((FieldPath field, _) in _costs.Where(static rule => rule.Cost >= TotalCostMax / 100)
            .OrderByDescending(static rule => rule.Cost).Take(ContributorsMax))
        {
            _errors.Forbidden(
                field, "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema");
        }

        _errors.Forbidden(
            root, Excess($"{Name} estimated rule cost total for entire OpenAPIv3 schema", total, TotalCostMax));
    }

    /// <param name="Field">Where the schema stands in the definition.</param>
    /// <param name="CountMax">
    /// How many of its values an object can have; null if a list or a map above has no limit.
    /// </param>
    /// <param name="Uncorrelated">The outermost list above whose items have no keys, and so no old values.</param>
    private sealed record RuleLocation(
        SchemaView View, FieldPath Field, ulong? CountMax, FieldPath? Uncorrelated = null)
    {
        /// <summary>The child locations that have rules at or below them.</summary>
        public IEnumerable<RuleLocation> Below()
        {
            Schema schema = View.Schema;
            long? each = schema.Type == SchemaType.Array ? schema.Limits.MaxItems
                : schema.AllowsOthers is not null ? schema.Limits.MaxProperties
                : 1;
            ulong? count = CountMax is { } above && each is { } max ? Times(above, (ulong)Math.Max(max, 0)) : null;
            if (View.Element is { Schema.HasRules: true } element)
            {
                bool hasKeys = schema.Items is null || schema.ListType == ListType.Map;
                FieldPath field = Field.Child(schema.Items is null ? "additionalProperties" : "items");
                yield return new RuleLocation(element, field, count, Uncorrelated ?? (hasKeys ? null : Field));
            }

            foreach ((string name, Schema property) in schema.Properties.Where(static pair => pair.Value.HasRules))
            {
                yield return new RuleLocation(
                    SchemaView.Of(property), Field.Child("properties").Key(name), count, Uncorrelated);
            }
        }
    }
}
