using System.Runtime.CompilerServices;
using Keelson.Cel;
using Keelson.Cel.Types;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// An entry of x-kubernetes-validations (apiextensions-apiserver, pkg/apiserver/schema/cel/compilation.go).
/// </summary>
internal sealed class CompiledRule
{
    public const string Self = "self";
    public const string OldSelf = "oldSelf";

    /// <summary>For parsing, that of regular expressions too.</summary>
    private const int CharactersPerStep = 4;

    /// <summary>Compiled rules live as long as their schema, and kinds that share a schema share them.</summary>
    private static readonly ConditionalWeakTable<Schema, CompiledRule[]> ResourceRuleCache = [];
    private static readonly ConditionalWeakTable<Schema, CompiledRule[]> FieldRuleCache = [];

    public CompiledRule(ValidationRule source, SchemaView view, CelEnvironment functions)
    {
        Source = source;
        if (string.IsNullOrWhiteSpace(source.Rule))
        {
            return;
        }

        CelType self = view.ToType("selfType");
        CelEnvironment environment =
            functions.With(Self, self).With(OldSelf, source.OptionalOldSelf == true ? CelType.OptionalOf(self) : self);
        CelCompilation rule = environment.Compile(source.Rule);
        Error = rule.Program is null
            ? $"{(rule.IsWellTyped ? "program instantiation" : "compilation")} failed: {rule.Error}"
            : rule.Program.OutputType != CelType.Bool ? "cel expression must evaluate to a bool"
            : null;
        Program = Error is null ? rule.Program : null;
        Steps = rule.Steps + (source.Rule.Length + source.MessageExpression.Length) / CharactersPerStep;
        FieldPath = RuleFieldPath.Resolve(source.FieldPath, view.Schema) ?? "";
        if (Program is not null && source.MessageExpression.Length > 0)
        {
            CelCompilation message = environment.Compile(source.MessageExpression);
            MessageError = message.Program is null
                ? $"messageExpression {(message.IsWellTyped ? "instantiation" : "compilation")} failed: {message.Error}"
                : message.Program.OutputType != CelType.String ? "messageExpression must evaluate to a string" : null;
            Message = MessageError is null ? message.Program : null;
            Steps += message.Steps;
        }
    }

    public ValidationRule Source { get; }

    /// <summary>Null if the rule is empty or has an error.</summary>
    public CelProgram? Program { get; }

    public string? Error { get; }

    public CelProgram? Message { get; }

    public string? MessageError { get; }

    /// <summary>Below the value; empty for the value itself.</summary>
    public string FieldPath { get; } = "";

    /// <summary>The steps that compiling took.</summary>
    public long Steps { get; }

    /// <summary>Whether this is a transition rule.</summary>
    public bool UsesOldSelf => Program?.Uses(OldSelf) == true;

    /// <summary>How errors name the rule.</summary>
    public string Title => (Source.Message.Length > 0 ? Source.Message : Source.Rule).Trim();

    /// <summary>The rules of a served schema, compiled on first use.</summary>
    public static CompiledRule[] Of(SchemaView view) => (view.IsResource ? ResourceRuleCache : FieldRuleCache).GetOrAdd(
        view.Schema,
        static (schema, view) =>
            [.. schema.Rules.Select(rule => new CompiledRule(rule, view, CelEnvironment.ForStored))],
        view);
}
