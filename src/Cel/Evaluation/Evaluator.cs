using System.Diagnostics;
using System.Runtime.CompilerServices;
using Keelson.Cel.Costs;
using Keelson.Cel.Functions;
using Keelson.Cel.Syntax;

namespace Keelson.Cel.Evaluation;

/// <summary>
/// One evaluation of a planned expression, charged as cel-go charges it (interpreter/runtimecost.go).
/// </summary>
/// <remarks>
/// A chain of selections and indexes is a path. It costs 1 for each step, and 1 for being read unless it is a presence
/// test, an index of another path or a branch of a conditional.
/// </remarks>
internal sealed class Evaluator(CelBindings bindings, int slotCount, CostTracker tracker)
{
    private readonly CelValue[] _slots = slotCount == 0 ? [] : new CelValue[slotCount];

    /// <exception cref="EvaluationStoppedException">A limit is reached, or the authorizer is needed.</exception>
    public CelValue Evaluate(Expr node)
    {
        CelValue value = Resolve(node);
        if (node.Constant is null && IsPath(node) && node is not Expr.Selection { IsTest: true }
            && !StartsWithConditional(node))
        {
            tracker.Charge(1);
        }

        return value;
    }

    private static bool IsStep(Expr node) =>
        node is Expr.Selection or Expr.Call { Form: CallForm.Index or CallForm.OptionalIndex };

    private static bool IsPath(Expr node) => node is Expr.Identifier || IsStep(node);

    private static bool StartsWithConditional(Expr path)
    {
        while (IsStep(path))
        {
            path = path.Parts[0];
        }

        return path is Expr.Call { Form: CallForm.Conditional };
    }

    /// <returns>Null if the container lacks the key, or is not a container.</returns>
    private static CelValue? Find(CelValue container, CelValue key) => container switch
    {
        _ when key.Type.Kind is < CelKind.Bool or > CelKind.String =>
            key as CelError ?? new CelError($"invalid qualifier type: {key.Type.Name}"),
        CelMap map => map.Find(key),
        CelList list => (key switch
        {
            CelInt index => index.Value,
            CelUint { Value: <= long.MaxValue } index => (long)index.Value,
            CelDouble index when double.IsInteger(index.Value) && Math.Abs(index.Value) < 9e18 => (long?)index.Value,
            _ => null,
        }) switch
        {
            null => new CelError(key is CelDouble or CelUint
                ? $"unsupported index value {key} in list"
                : $"unsupported index type '{key.Type.Name}' in list"),
            long index => index >= 0 && index < list.Count ? list[(int)index] : null,
        },
        _ => null,
    };

    private CelValue Resolve(Expr node)
    {
        tracker.Work(1);
        if (node.Constant is { } constant)
        {
            return constant;
        }

        if (node is Expr.Identifier name)
        {
            return name.Slot >= 0 ? _slots[name.Slot] : bindings.Find(name.Name);
        }

        tracker.Descend();
        return node switch
        {
            Expr.Call call => Call(call),
            Expr.Selection selection => Select(selection),
            Expr.Comprehension loop => Loop(loop),
            Expr.ListLiteral list => Charged(MakeList(list), CallCosts.List),
            Expr.MapLiteral map => Charged(MakeMap(map, map.Optional), CallCosts.Map),
            Expr.Message message => Charged(MakeStruct(message), CallCosts.Struct),
            _ => throw new UnreachableException(),
        };
    }

    private CelValue Charged(CelValue value, int cost)
    {
        tracker.Charge(cost);
        return value;
    }

    private CelValue Select(Expr.Selection selection)
    {
        CelValue operand = Resolve(selection.Operand);
        if (!selection.IsTest || operand is CelError)
        {
            return Step(operand, selection.Field, null, isOptional: false);
        }

        CelValue? found = (operand is CelOptional optional ? optional.Value : operand) is { } container
            ? Find(container, selection.Field)
            : null;
        tracker.Charge(found is null && operand is CelOptional ? 0 : 1);
        return found as CelError ?? (CelValue)CelBool.Of(found is not null);
    }

    /// <param name="operand">A container, or an optional of one.</param>
    /// <param name="key">Null if the key has to be evaluated.</param>
    /// <param name="index">Gives the key.</param>
    /// <param name="isOptional">The result is an optional even if the operand is not.</param>
    private CelValue Step(CelValue operand, CelValue? key, Expr? index, bool isOptional)
    {
        if (operand is CelError or CelOptional { Value: null })
        {
            return operand;
        }

        isOptional |= operand is CelOptional;
        CelValue container = (operand as CelOptional)?.Value ?? operand;
        key ??= Resolve(index ?? throw new UnreachableException());
        tracker.Read(key.Size);
        CelValue? found = Find(container, key);
        tracker.Charge(isOptional && found is null or CelError ? 0 : 1);
        return found is CelError ? found
            : isOptional ? (found is null ? CelOptional.None : new CelOptional(found))
            : found ?? new CelError(container is CelList ? $"index out of bounds: {key}" : $"no such key: {key}");
    }

    private CelValue Call(Expr.Call call)
    {
        Expr[] parts = call.Parts;
        switch (call.Form)
        {
            case CallForm.And or CallForm.Or:
                return Decide(parts, CelBool.Of(call.Form == CallForm.Or));
            case CallForm.Conditional:
                CelValue condition = Evaluate(parts[0]);
                return condition is CelBool choice ? Resolve(parts[choice.Value ? 1 : 2]) : CelError.For(condition);
            case CallForm.NotStrictlyFalse:
                return Charged(CelBool.Of(Evaluate(parts[0]) != CelBool.False), 1);
            case CallForm.Index or CallForm.OptionalIndex:
                return Step(Resolve(parts[0]), null, parts[1], call.Form == CallForm.OptionalIndex);
            case CallForm.OptionalOr or CallForm.OptionalOrValue:
                CelValue first = Evaluate(parts[0]);
                return first is not CelOptional optional ? first
                    : optional.Value is null ? Evaluate(parts[1])
                    : call.Form == CallForm.OptionalOr ? optional : optional.Value;
            case CallForm.InConstants when call.Prepared is HashSet<CelValue> constants:
                CelValue sought = Evaluate(parts[0]);
                tracker.Read(sought.Size);
                return sought is CelError ? sought : CelBool.Of(constants.Contains(sought));
            default:
                return Apply(call);
        }
    }

    /// <summary>|| and &amp;&amp;: a term that decides the result wins even if the other is an error.</summary>
    private CelValue Decide(Expr[] terms, CelBool decisive)
    {
        CelValue left = Evaluate(terms[0]);
        CelValue right = left == decisive ? left : Evaluate(terms[1]);
        return right == decisive ? right : left is not CelBool ? CelError.For(left)
            : right as CelBool ?? (CelValue)CelError.For(right);
    }

    private CelValue Apply(Expr.Call call)
    {
        var buffer = default(OperandBuffer);
        Span<CelValue> operands = ((Span<CelValue>)buffer)[..call.Parts.Length];
        CelError? error = null;
        for (int index = 0; index < operands.Length; index++)
        {
            // cel-go evaluates both operands of a binary function; for other calls it stops at the first error.
            if (error is not null && (operands.Length > 2 || call.Prepared is not null))
            {
                return error;
            }

            operands[index] = Evaluate(call.Parts[index]);
            error ??= operands[index] as CelError;
        }

        // Charge first, so that a call that is too expensive never starts.
        CallCost cost = call.Overloads[0].Cost;
        tracker.Charge(call.Overloads.Length == 1 || cost.HoldsForDyn ? cost.Charge(operands, tracker) : 1);
        return error ?? Overload.Dispatch(call.Overloads, new Operands(operands, tracker, call.Prepared));
    }

    private CelValue MakeList(Expr.ListLiteral literal)
    {
        var items = new List<CelValue>(literal.Parts.Length);
        tracker.AllocateItems(literal.Parts.Length);
        for (int index = 0; index < literal.Parts.Length; index++)
        {
            CelValue item = Evaluate(literal.Parts[index]);
            if (item is CelError || (literal.Optional[index] && item is not CelOptional))
            {
                return item as CelError
                    ?? new CelError($"cannot initialize optional list element from non-optional value {item}");
            }

            if ((literal.Optional[index] ? ((CelOptional)item).Value : item) is { } present)
            {
                items.Add(present);
            }
        }

        return new CelList.Built(items);
    }

    private CelValue MakeStruct(Expr.Message message) => MakeMap(message, message.Optional) switch
    {
        CelMap fields => new CelStruct(message.Type, fields),
        var error => error,
    };

    private CelValue MakeMap(Expr literal, bool[] optional)
    {
        var map = new CelMap.Built();
        tracker.AllocateValues(literal.Parts.Length / 2);
        for (int index = 1; index < literal.Parts.Length; index += 2)
        {
            CelValue key = Evaluate(literal.Parts[index - 1]);
            CelValue value = key is CelError ? key : Evaluate(literal.Parts[index]);
            if (value is CelError || (optional[index] && value is not CelOptional))
            {
                return value as CelError
                    ?? new CelError($"cannot initialize optional entry '{key}' from non-optional value {value}");
            }

            tracker.Read(key.Size);
            if ((optional[index] ? ((CelOptional)value).Value : value) is { } present)
            {
                map.Entries[key] = present;
            }
            else
            {
                map.Entries.Remove(key);
            }
        }

        return map;
    }

    private CelValue Loop(Expr.Comprehension loop)
    {
        CelValue range = Evaluate(loop.Range);
        if (range is not (CelList or CelMap))
        {
            return range as CelError ?? new CelError($"got '{range.Type.Name}', expected iterable type");
        }

        CelValue start = Evaluate(loop.Start);
        if (loop.Variables.Length > 0 && start is CelList)
        {
            start = new CelList.Built([]) { IsGrowing = true };
        }
        else if (loop.Variables.Length > 0 && start is CelMap)
        {
            start = new CelMap.Built();
        }

        _slots[loop.Slot] = start;
        Iterate(loop, range);
        if (loop.Variables.Length > 0 && start is CelList.Built made)
        {
            made.IsGrowing = false;
        }

        return Evaluate(loop.Result);
    }

    private void Iterate(Expr.Comprehension loop, CelValue range)
    {
        bool hasTwo = loop.Variables.Length == 2;
        if (range is CelMap map)
        {
            foreach (CelValue key in map.Keys)
            {
                if (!RunIteration(loop, key, hasTwo ? map.Find(key) ?? CelNull.Instance : null))
                {
                    return;
                }
            }
        }

        for (int index = 0; range is CelList list && index < list.Count; index++)
        {
            if (!(hasTwo ? RunIteration(loop, new CelInt(index), list[index]) : RunIteration(loop, list[index], null)))
            {
                return;
            }
        }
    }

    private bool RunIteration(Expr.Comprehension loop, CelValue first, CelValue? second)
    {
        if (Evaluate(loop.Condition) == CelBool.False)
        {
            return false;
        }

        _slots[loop.Slot + 1] = first;
        if (second is not null)
        {
            _slots[loop.Slot + 2] = second;
        }

        _slots[loop.Slot] = Evaluate(loop.Step);
        return true;
    }

    /// <summary>No function has more operands.</summary>
    [InlineArray(4)]
    private struct OperandBuffer
    {
        private CelValue _first;
    }
}
