using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Keelson.Mutants;

/// <summary>Mutated code asks here which mutant is active. The questions also count as its steps.</summary>
public static class MutantSwitch
{
    public const int None = -1;
    private const int MutantsMax = 100_000;

    private static readonly bool[] Reached = new bool[MutantsMax];
    private static int _active = None;
    private static long _stepsMax = long.MaxValue;

    /// <summary>Threads may lose counts, which only delays the end of a loop.</summary>
    internal static long Steps { get; private set; }

    internal static IEnumerable<int> ReachedMutants => Enumerable.Range(0, MutantsMax).Where(static id => Reached[id]);

    public static bool IsActive(int id)
    {
        Reached[id] = true;
        if (++Steps > _stepsMax)
        {
            throw new InvalidOperationException("the mutant loops");
        }

        return id == _active;
    }

    internal static void Begin(int mutant, long stepsMax)
    {
        Array.Clear(Reached);
        (_active, _stepsMax, Steps) = (mutant, stepsMax, 0);
    }

    /// <summary>Writes a copy of Stryker's assembly, whose own switch calls this one.</summary>
    internal static void Install(string mutated, string copy)
    {
        using var module = ModuleDefinition.ReadModule(mutated);
        MethodDefinition own = module.Types.Single(static type => type.Name == "MutantControl")
            .Methods.Single(static method => method.Name == nameof(IsActive));
        own.Body = new MethodBody(own);
        ILProcessor code = own.Body.GetILProcessor();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Call, module.ImportReference(typeof(MutantSwitch).GetMethod(nameof(IsActive))));
        code.Emit(OpCodes.Ret);
        // With a static constructor, each call would first check that it has run.
        own.DeclaringType.IsBeforeFieldInit = true;
        module.Write(copy);
    }
}
