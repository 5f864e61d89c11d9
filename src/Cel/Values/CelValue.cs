namespace Keelson.Cel.Values;

/// <summary>The result of an expression. Errors are values, since || and &amp;&amp; can absorb them.</summary>
internal abstract class CelValue
{
    /// <summary>At run time lists and maps do not know the types of their parts.</summary>
    public abstract CelType Type { get; }

    /// <summary>The size by which costs are counted.</summary>
    public virtual long Size => 1;

    /// <summary>Zero, empty or false.</summary>
    public virtual bool IsZero => false;

    /// <summary>CEL's ==: numbers of different types can be equal, other values cannot.</summary>
    public abstract bool IsEqualTo(CelValue other, CostTracker tracker);
}
