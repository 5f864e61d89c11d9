namespace Keelson.Cel.Syntax;

/// <summary>
/// Expands macros to the trees that cel-go makes of them (parser/macro.go, ext/comprehensions.go), since costs are
/// counted by their nodes.
/// </summary>
internal sealed class Macros(SourceErrors errors, Macros.Extras extras)
{
    /// <summary>No source can name it.</summary>
    public const string Accumulator = "@result";

    private const string NoName = "argument must be a simple name";

    /// <summary>The offset of the call that is being expanded.</summary>
    private int _offset;

    /// <summary>The macros that only some environments have.</summary>
    [Flags]
    public enum Extras
    {
        None = 0,
        SortBy = 1,
        Bind = 2,
    }

    private Expr.Identifier Result => new(_offset, Accumulator);

    /// <summary>The expansion if the call is one of a macro; else the call.</summary>
    public Expr Call(int offset, string function, bool isMember, Expr[] operands)
    {
        _offset = offset;
        Expr? expansion = isMember ? Expand(function, operands[0], operands[1..])
            : function == "has" && operands is [var tested] ? Has(tested)
            : null;
        return expansion ?? new Expr.Call(offset, function, isMember, operands);
    }

    private Expr? Expand(string function, Expr target, Expr[] arguments) => (function, arguments.Length) switch
    {
        ("all", 2 or 3) => Loop(
            target, Names(arguments[..^1], NoName), Constant(CelBool.True),
            Global("_&&_", Result, arguments[^1]), Global("@not_strictly_false", Result)),
        ("exists", 2 or 3) => Loop(
            target, Names(arguments[..^1], NoName), Constant(CelBool.False),
            Global("_||_", Result, arguments[^1]), Global("@not_strictly_false", Global("!_", Result))),
        ("exists_one", 2 or 3) or ("existsOne", 3) => ExistsOne(target, arguments),
        ("map", 2 or 3) => Map(target, arguments),
        ("filter", 2) => Map(target, [.. arguments, new Expr.Identifier(arguments[0].Offset, NameOf(arguments[0]))]),
        ("transformList", 3 or 4) => Loop(
            target, Names(arguments[..2], NoName), List(),
            Filtered(arguments[2..], Global("_+_", Result, List(arguments[^1])))),
        ("transformMap", 3 or 4) => Insert(
            target, arguments, new Expr.Identifier(_offset, NameOf(arguments[0])), arguments[^1]),
        ("transformMapEntry", 3 or 4) => Insert(target, arguments, arguments[^1]),
        ("optMap" or "optFlatMap", 2) => MapOptional(function, target, arguments),
        ("sortBy", 2) when extras.HasFlag(Extras.SortBy) => SortBy(target, arguments),
        ("bind", 3) when extras.HasFlag(Extras.Bind) && target is Expr.Identifier { Name: "cel" } => Bind(
            Names(arguments[..1], "cel.bind() variable names must be simple identifiers")[0], arguments[1],
            arguments[2]),
        _ => null,
    };

    private static string NameOf(Expr variable) => (variable as Expr.Identifier)?.Name ?? "";

    private Expr Has(Expr tested)
    {
        if (tested is Expr.Selection selection)
        {
            return new Expr.Selection(_offset, selection.Operand, selection.Field.Value, isTest: true);
        }

        errors.Add(tested.Offset, "invalid argument to has() macro");
        return tested;
    }

    private Expr.Comprehension ExistsOne(Expr target, Expr[] arguments) => new(
        _offset, Accumulator, Names(arguments[..^1], NoName), target, Constant(new CelInt(0)), Constant(CelBool.True),
        Global("_?_:_", arguments[^1], Global("_+_", Result, Constant(new CelInt(1))), Result),
        Global("_==_", Result, Constant(new CelInt(1))));

    private Expr.Comprehension Map(Expr target, Expr[] arguments) => Loop(
        target, Names(arguments[..1], "argument is not an identifier"), List(),
        Filtered(arguments[1..], Global("_+_", Result, List(arguments[^1]))));

    private Expr.Comprehension Insert(Expr target, Expr[] arguments, params Expr[] inserted) => Loop(
        target, Names(arguments[..2], NoName), new Expr.MapLiteral(_offset, [], []),
        Filtered(arguments[2..], Global("cel.@mapInsert", [Result, .. inserted])));

    private Expr.Call MapOptional(string function, Expr target, Expr[] arguments)
    {
        if (arguments[0] is not Expr.Identifier)
        {
            errors.Add(arguments[0].Offset, $"{function}() variable name must be a simple identifier");
        }

        Expr mapped = Bind(NameOf(arguments[0]), new Expr.Call(_offset, "value", true, target), arguments[1]);
        return Global(
            "_?_:_", new Expr.Call(_offset, "hasValue", true, target),
            function == "optMap" ? Global("optional.of", mapped) : mapped, Global("optional.none"));
    }

    private Expr.Comprehension SortBy(Expr target, Expr[] arguments)
    {
        const string Input = "@__sortBy_input__";
        if (target is Expr.Literal or Expr.MapLiteral or Expr.Message)
        {
            errors.Add(
                target.Offset,
                "sortBy can only be applied to a list, identifier, comprehension, call or select expression");
        }

        Expr keys = Map(new Expr.Identifier(_offset, Input), arguments);
        return Bind(
            Input, target,
            new Expr.Call(_offset, "@sortByAssociatedKeys", true, new Expr.Identifier(_offset, Input), keys));
    }

    private string[] Names(Expr[] variables, string noName)
    {
        string[] names = [.. variables.Select(NameOf)];
        if (Array.IndexOf(names, "") is >= 0 and var nameless)
        {
            errors.Add(variables[nameless].Offset, noName);
        }
        else if (names is [var first, var second] && first == second)
        {
            errors.Add(variables[1].Offset, $"duplicate variable name: {first}");
        }
        else if (Array.IndexOf(names, "__result__") is >= 0 and var clash)
        {
            errors.Add(variables[clash].Offset, "iteration variable overwrites accumulator variable");
        }

        return names;
    }

    /// <param name="arguments">A transformation, with or without a filter before it.</param>
    /// <param name="step">Without the filter.</param>
    private Expr Filtered(Expr[] arguments, Expr step) =>
        arguments is [var filter, _] ? Global("_?_:_", filter, step, Result) : step;

    private Expr.Comprehension Loop(Expr range, string[] variables, Expr start, Expr step, Expr? condition = null) =>
        new(_offset, Accumulator, variables, range, start, condition ?? Constant(CelBool.True), step, Result);

    private Expr.Comprehension Bind(string name, Expr value, Expr result) =>
        new(_offset, name, [], List(), value, Constant(CelBool.False), new Expr.Identifier(_offset, name), result);

    private Expr.Literal Constant(CelValue value) => new(_offset, value);

    private Expr.ListLiteral List(params Expr[] items) => new(_offset, items, new bool[items.Length]);

    private Expr.Call Global(string function, params ReadOnlySpan<Expr> operands) =>
        new(_offset, function, false, operands);
}
