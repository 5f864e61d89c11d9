using System.Diagnostics;
using System.Runtime.CompilerServices;
using Keelson.Cel.Functions;
using Keelson.Cel.Syntax;

namespace Keelson.Cel.Checking;

/// <summary>
/// Gives each node its type, each name its variable and each call its overloads, with cel-go's messages
/// (checker/checker.go).
/// </summary>
internal sealed class Checker(IReadOnlyDictionary<string, CelType> variables, Library library, SourceErrors errors)
{
    private readonly Unifier _unifier = new();

    /// <summary>The variables of the comprehensions around the present node; their indexes are their slots.</summary>
    private readonly List<(string Name, CelType Type)> _locals = [];

    public int SlotCount { get; private set; }

    public int Steps => _unifier.Steps;

    /// <summary>The variables of the environment that the expression names.</summary>
    public HashSet<string> Used { get; } = [];

    /// <returns>The root, or what stands for it.</returns>
    public Expr CheckAll(Expr root)
    {
        root = Check(root);
        Finish(root);
        return root;
    }

    private void Finish(Expr node)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        node.Type = _unifier.Resolve(node.Type, isFinal: true);
        Array.ForEach(node.Parts, Finish);
    }

    private Expr Check(Expr node)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (node.QualifiedName is { } name && Find(node.Offset, name) is { } found)
        {
            return found;
        }

        node.Type = Unifier.Bounded(node switch
        {
            Expr.Literal literal => literal.Value.Type,
            Expr.Identifier identifier => Undeclared(node, identifier.Name),
            Expr.Message message => CheckMessage(message),
            Expr.Selection { IsTest: true } test => CheckPresenceTest(test),
            Expr.Selection selection => CheckField(node, selection.Field.Value),
            Expr.Call call => CheckCall(call),
            Expr.ListLiteral list => CelType.ListOf(CheckItems(list, list.Optional, 1)[0]),
            Expr.MapLiteral map => CelType.AnyMap.With(CheckItems(map, map.Optional, 2)),
            Expr.Comprehension loop => CheckLoop(loop),
            _ => throw new UnreachableException(),
        });
        return node;
    }

    private CelType CheckPart(Expr node, int index) => (node.Parts[index] = Check(node.Parts[index])).Type;

    private Expr.Identifier? Find(int offset, string name)
    {
        name = name.TrimStart('.');
        int slot = _locals.FindLastIndex(local => local.Name == name);
        if (slot >= 0)
        {
            return new Expr.Identifier(offset, name) { Slot = slot, Type = _locals[slot].Type };
        }

        if (variables.TryGetValue(name, out CelType? type))
        {
            Used.Add(name);
            return new Expr.Identifier(offset, name) { Type = type };
        }

        return Library.FindType(name) is { } named
            ? new Expr.Identifier(offset, name) { Type = CelType.TypeOf(named), Constant = new CelTypeValue(named) }
            : null;
    }

    private CelType Undeclared(Expr node, string name) =>
        Fail(node, $"undeclared reference to '{name}' (in container '')");

    private CelType Mismatch(Expr node, CelType expected, CelType found) =>
        Fail(node, $"expected type '{expected}' but found '{found}'");

    private CelType Fail(Expr node, string message)
    {
        errors.Add(node.Offset, message);
        return CelType.Error;
    }

    private CelType CheckPresenceTest(Expr.Selection test)
    {
        CheckField(test, test.Field.Value);
        return CelType.Bool;
    }

    private CelType CheckField(Expr node, string field, bool isOptional = false)
    {
        CelType operand = _unifier.Resolve(CheckPart(node, 0));
        CelType owner = operand.Content ?? operand;
        CelType result = CelType.Dyn;
        switch (owner.Kind)
        {
            case CelKind.Map:
                result = owner.Parameters[1];
                break;
            case CelKind.Object:
                result = owner.FindField(field) ?? Fail(
                    node, owner.HasFields
                        ? $"undefined field '{field}'"
                        : $"unexpected failed resolution of '{owner}'");
                break;
            case CelKind.Parameter:
                _unifier.Unify(CelType.Dyn, owner);
                break;
            case not (CelKind.Dyn or CelKind.Error):
                Fail(node, $"type '{owner}' does not support field selection");
                break;
        }

        return isOptional || operand != owner ? CelType.OptionalOf(result) : result;
    }

    private CelType CheckCall(Expr.Call call)
    {
        if (call is { Function: "_?._", Parts: [_, Expr.Literal { Value: CelString field }] })
        {
            CheckPart(call, 1);
            call.Overloads = library.Find(call.Function);
            return CheckField(call, field.Value, isOptional: true);
        }

        for (int index = call.IsMember ? 1 : 0; index < call.Parts.Length; index++)
        {
            CheckPart(call, index);
        }

        if (call.IsMember && call.Parts[0].QualifiedName is { } prefix
            && library.Find($"{prefix}.{call.Function}") is [var first, ..])
        {
            call.Qualify(first.Function);
        }
        else if (call.IsMember)
        {
            CheckPart(call, 0);
        }

        Overload[] overloads = library.Find(call.Function);
        return overloads.Length == 0 ? Undeclared(call, call.Function)
            : call.Function is "_&&_" or "_||_" ? CheckLogical(call, overloads)
            : ResolveOverload(call, overloads);
    }

    private CelType CheckLogical(Expr.Call call, Overload[] overloads)
    {
        call.Overloads = overloads;
        CelType result = CelType.Bool;
        foreach (Expr term in call.Parts)
        {
            if (!_unifier.Unify(term.Type, CelType.Bool))
            {
                result = Mismatch(term, CelType.Bool, term.Type);
            }
        }

        return result;
    }

    private CelType ResolveOverload(Expr.Call call, Overload[] overloads)
    {
        CelType[] operands = [.. call.Parts.Select(static part => part.Type)];
        List<Overload> fitting = [];
        CelType? result = null;
        foreach (Overload overload in overloads.Where(overload => overload.IsMember == call.IsMember))
        {
            CelType[] signature = _unifier.Instantiate(overload.Signature);
            if (_unifier.Unify(operands, signature.AsSpan(..^1)))
            {
                fitting.Add(overload);
                CelType given = _unifier.Resolve(signature[^1]);
                result = result is null || given.IsSameAs(result) ? given : CelType.Dyn;
            }
        }

        call.Overloads = [.. fitting];
        if (result is not null)
        {
            return result;
        }

        CelType[] shown = [.. operands.Select(type => _unifier.Resolve(type, isFinal: true))];
        string target = call.IsMember ? $"{shown[0]}." : "";
        string arguments = string.Join(", ", shown.Skip(call.IsMember ? 1 : 0));
        return Fail(call, $"found no matching overload for '{call.Function}' applied to '{target}({arguments})'");
    }

    /// <returns>The type of the items of a list, or those of the keys and the values of a map.</returns>
    private CelType[] CheckItems(Expr literal, bool[] optional, int kinds)
    {
        var joined = new CelType?[kinds];
        for (int index = 0; index < literal.Parts.Length; index++)
        {
            CelType type = CheckPart(literal, index);
            if (optional[index] && type.Content is null && type.Kind != CelKind.Dyn)
            {
                Mismatch(literal.Parts[index], CelType.OptionalOf(type), type);
            }

            if (optional[index])
            {
                type = type.Content ?? type;
            }

            joined[index % kinds] = joined[index % kinds] is not { } before ? type
                : _unifier.Unify(before, type) ? Unifier.MostGeneral(before, type)
                : CelType.Dyn;
        }

        return [.. joined.Select(type => type ?? _unifier.NewParameter())];
    }

    private CelType CheckMessage(Expr.Message message)
    {
        if ((library.HasStructs ? CelStruct.FindType(message.Name.TrimStart('.')) : null) is not { } type)
        {
            return Undeclared(message, message.Name);
        }

        for (int index = 1; index < message.Parts.Length; index += 2)
        {
            CheckPart(message, index - 1);
            (Expr name, CelType given) = (message.Parts[index - 1], CheckPart(message, index));
            CelType wanted = type.FindField($"{name.Constant}") ?? Fail(name, $"undefined field '{name.Constant}'");
            if (message.Optional[index])
            {
                wanted = CelType.OptionalOf(wanted);
            }

            if (!_unifier.Unify(wanted, given))
            {
                Fail(name, $"expected type of field '{name.Constant}' is '{wanted}' but provided type is '{given}'");
            }
        }

        return type;
    }

    private CelType CheckLoop(Expr.Comprehension loop)
    {
        CheckPart(loop, 0);
        CelType accumulator = CheckPart(loop, 1);
        CelType[] types = VariablesOver(loop.Range, loop.Variables.Length);
        loop.Slot = _locals.Count;
        _locals.Add((loop.Accumulator, accumulator));
        _locals.AddRange(loop.Variables.Zip(types));
        SlotCount = Math.Max(SlotCount, _locals.Count);
        CheckPart(loop, 2);
        if (!_unifier.Unify(accumulator, CheckPart(loop, 3)))
        {
            Mismatch(loop.Step, accumulator, loop.Step.Type);
        }

        _locals.RemoveRange(loop.Slot + 1, loop.Variables.Length);
        CelType result = _unifier.Resolve(CheckPart(loop, 4));
        _locals.RemoveAt(loop.Slot);
        return result;
    }

    private CelType[] VariablesOver(Expr range, int count)
    {
        CelType type = _unifier.Resolve(range.Type);
        switch (type.Kind)
        {
            case CelKind.List:
                return count == 2 ? [CelType.Int, type.Parameters[0]] : type.Parameters;
            case CelKind.Map:
                return type.Parameters;
            case CelKind.Dyn or CelKind.Error or CelKind.Parameter:
                _unifier.Unify(CelType.Dyn, type);
                return [CelType.Dyn, CelType.Dyn];
            default:
                Fail(range,
                    $"expression of type '{type}' cannot be range of a comprehension (must be list, map, or dynamic)");
                return [CelType.Error, CelType.Error];
        }
    }
}
