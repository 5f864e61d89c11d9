namespace Keelson.Fuzz.Driver;

/// <summary>A parser to test, with valid samples.</summary>
internal abstract class FuzzTarget
{
    private readonly Lazy<IReadOnlyList<FuzzInput>> _corpus;

    protected FuzzTarget()
    {
        _corpus = new Lazy<IReadOnlyList<FuzzInput>>(CreateCorpus);
    }

    public abstract string Name { get; }

    /// <summary>Valid inputs, all of which must be accepted.</summary>
    public IReadOnlyList<FuzzInput> Corpus => _corpus.Value;

    /// <summary>Number of inputs in the smoke test, which take under a second on one core.</summary>
    public abstract int SmokeInputs { get; }

    /// <summary>Limit of managed memory that may be allocated for an input.</summary>
    public virtual long AllocatedBytesMax(FuzzInput input) =>
        FuzzLimits.AllocationFactor * (long)Math.Max(input.Length, FuzzLimits.InputBytesFloor);

    /// <summary>Corrects checksums in mutated bytes; false if the format has none.</summary>
    public virtual bool TryReseal(byte[][] parts) => false;

    /// <summary>
    /// Prepares the input, which is not measured. The returned function parses it, and returns whether it was accepted;
    /// it throws on an undocumented result.
    /// </summary>
    public abstract Func<bool> Prepare(FuzzInput input);

    public override string ToString() => Name;

    protected abstract IReadOnlyList<FuzzInput> CreateCorpus();
}
