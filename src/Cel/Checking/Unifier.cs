using Keelson.Cel.Syntax;

namespace Keelson.Cel.Checking;

/// <summary>Infers type parameters, by cel-go's rules (checker/types.go).</summary>
internal sealed class Unifier
{
    /// <summary>
    /// {x: x} doubles the size of a type, so a short expression could have a type too large for memory.
    /// </summary>
    private const int TypeSizeMax = 1000;
    private const int StepsMax = 2_000_000;

    private readonly Dictionary<CelType, CelType> _substitutions = [];

    /// <summary>Earlier bindings of type parameters, to undo an attempt that fails.</summary>
    private readonly Stack<(CelType Parameter, CelType? Meaning)> _changes = [];
    private int _parameterCount;

    /// <summary>A measure of the time that checking has taken.</summary>
    public int Steps { get; private set; }

    public static CelType MostGeneral(CelType first, CelType second) => IsAsGeneral(first, second) ? first : second;

    public static CelType Bounded(CelType type) => type.Size <= TypeSizeMax ? type : throw TooComplex();

    public CelType NewParameter() => CelType.Parameter($"_var{_parameterCount++}");

    /// <summary>A copy of the signature with fresh type parameters.</summary>
    public CelType[] Instantiate(CelType[] signature)
    {
        Dictionary<CelType, CelType>? fresh = null;
        return signature.Any(static type => type.IsGeneric) ? [.. signature.Select(Replace)] : signature;

        CelType Replace(CelType type) => !type.IsGeneric ? type
            : type.Kind != CelKind.Parameter ? type.With([.. type.Parameters.Select(Replace)])
            : (fresh ??= []).TryGetValue(type, out CelType? known) ? known
            : fresh[type] = NewParameter();
    }

    /// <summary>Whether the types unify pairwise; if so, the resulting bindings of type parameters are kept.</summary>
    public bool Unify(ReadOnlySpan<CelType> first, ReadOnlySpan<CelType> second)
    {
        _changes.Clear();
        bool fits = AllFit(first, second);
        while (!fits && _changes.TryPop(out (CelType Parameter, CelType? Meaning) change))
        {
            _substitutions.Remove(change.Parameter);
            if (change.Meaning is not null)
            {
                _substitutions[change.Parameter] = change.Meaning;
            }
        }

        return fits;
    }

    public bool Unify(CelType first, CelType second) => Unify([first], [second]);

    /// <param name="type">Any type.</param>
    /// <param name="isFinal">Unbound type parameters become dyn.</param>
    public CelType Resolve(CelType type, bool isFinal = false)
    {
        Step();
        return !type.IsGeneric ? type
            : _substitutions.TryGetValue(type, out CelType? substitute) ? Resolve(substitute, isFinal)
            : type.Kind == CelKind.Parameter ? (isFinal ? CelType.Dyn : type)
            : Bounded(type.With([.. type.Parameters.Select(parameter => Resolve(parameter, isFinal))]));
    }

    private static CompilationStoppedException TooComplex() =>
        new(SourceErrors.NoOffset, "the types in the expression are too complex to check");

    private static bool IsAsGeneral(CelType first, CelType second) =>
        first.Kind is CelKind.Dyn or CelKind.Parameter
        || (first.Kind == second.Kind && first.Name == second.Name && (first.Kind == CelKind.Type
            || (first.Parameters.Length == second.Parameters.Length
                && first.Parameters.Zip(second.Parameters, IsAsGeneral).All(static holds => holds))));

    private static bool CanBeNull(CelType type) =>
        type.Kind is CelKind.Null or CelKind.Opaque or CelKind.Object or CelKind.Duration or CelKind.Timestamp;

    private void Step()
    {
        if (++Steps > StepsMax || !System.Runtime.CompilerServices.RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw TooComplex();
        }
    }

    private bool AllFit(ReadOnlySpan<CelType> first, ReadOnlySpan<CelType> second)
    {
        bool fits = first.Length == second.Length;
        for (int index = 0; fits && index < first.Length; index++)
        {
            fits = Fits(first[index], second[index]);
        }

        return fits;
    }

    private bool Fits(CelType first, CelType second)
    {
        Step();
        if (second.Kind == CelKind.Parameter)
        {
            bool wasBound = _substitutions.ContainsKey(second);
            bool isAssigned = Assign(second, first);
            if (isAssigned || wasBound)
            {
                return isAssigned;
            }
        }

        return first.Kind == CelKind.Parameter ? Assign(first, second)
            : first.Kind is CelKind.Dyn or CelKind.Error || second.Kind is CelKind.Dyn or CelKind.Error
            || (first.Kind == CelKind.Null ? CanBeNull(second)
                : second.Kind == CelKind.Null ? CanBeNull(first)
                : first.Kind == second.Kind && first.Name == second.Name
                    && (first.Kind == CelKind.Type || AllFit(first.Parameters, second.Parameters)));
    }

    private bool Assign(CelType parameter, CelType type)
    {
        CelType? substitute = _substitutions.GetValueOrDefault(parameter);
        if (parameter == type || substitute?.IsSameAs(type) == true)
        {
            return true;
        }

        if (substitute is not null && !Fits(type, substitute))
        {
            return false;
        }

        CelType wider = substitute is null ? type : MostGeneral(type, substitute);
        if (Occurs(parameter, wider))
        {
            return substitute is not null;
        }

        _changes.Push((parameter, _substitutions.GetValueOrDefault(parameter)));
        _substitutions[parameter] = wider;
        return true;
    }

    private bool Occurs(CelType parameter, CelType within)
    {
        Step();
        return within.IsGeneric && (parameter == within || (_substitutions.TryGetValue(within, out CelType? substitute)
            ? Occurs(parameter, substitute)
            : within.Parameters.Any(part => Occurs(parameter, part))));
    }
}
