using Keelson.Cel.Functions;

namespace Keelson.Cel.Syntax;

/// <summary>
/// A node of an expression, with its macros expanded. The checker and the planner write what they find into it; after
/// them it does not change.
/// </summary>
internal abstract class Expr
{
    protected Expr(int offset, params ReadOnlySpan<Expr> parts)
    {
        Offset = offset;
        Parts = parts.ToArray();
        foreach (Expr part in parts)
        {
            Count += part.Count;
        }
    }

    /// <summary>Where messages point to.</summary>
    public int Offset { get; }

    public Expr[] Parts { get; protected set; }

    /// <summary>
    /// The number of nodes in its tree. Macros use a node twice, so the length of the source does not bound it.
    /// </summary>
    public long Count { get; } = 1;

    public CelType Type { get; set; } = CelType.Error;

    /// <summary>The expression's value, if that is known before it is evaluated.</summary>
    public CelValue? Constant { get; set; }

    /// <summary>"a.b.c" if it consists of names; else null.</summary>
    public virtual string? QualifiedName => null;

    public sealed class Literal : Expr
    {
        public Literal(int offset, CelValue value)
            : base(offset) => Constant = Value = value;

        public CelValue Value { get; }
    }

    public sealed class Identifier(int offset, string name) : Expr(offset)
    {
        public string Name => name;

        /// <summary>Where the variable of a comprehension is kept; -1 for one of the environment.</summary>
        public int Slot { get; set; } = -1;

        public override string QualifiedName => name;
    }

    /// <summary>a.b, or has(a.b) if it is a test.</summary>
    public sealed class Selection(int offset, Expr operand, string name, bool isTest) : Expr(offset, operand)
    {
        /// <summary>No variable, type or function has a longer one, such as google.protobuf.</summary>
        private const int PrefixLengthMax = 32;

        public Expr Operand => Parts[0];

        public CelString Field { get; } = new(name);

        public bool IsTest => isTest;

        public override string? QualifiedName { get; } =
            !isTest && operand.QualifiedName is { Length: < PrefixLengthMax } prefix ? $"{prefix}.{name}" : null;
    }

    /// <summary>A call of a function or an operator. The target of a member function is the first part.</summary>
    public sealed class Call(int offset, string function, bool isMember, params ReadOnlySpan<Expr> operands)
        : Expr(offset, operands)
    {
        public string Function { get; private set; } = function;

        public bool IsMember { get; private set; } = isMember;

        /// <summary>The overloads that fit the operands' types.</summary>
        public Overload[] Overloads { get; set; } = [];

        public CallForm Form { get; set; }

        /// <summary>A constant operand, prepared: a regular expression or a set.</summary>
        public object? Prepared { get; set; }

        /// <summary>The target turned out to be the first word of the function's name, as in sets.contains.</summary>
        public void Qualify(string name) => (Function, IsMember, Parts) = (name, false, Parts[1..]);
    }

    /// <summary>Items that are marked as optional are left out if they have no value.</summary>
    public sealed class ListLiteral(int offset, Expr[] items, bool[] optional) : Expr(offset, items)
    {
        public bool[] Optional => optional;
    }

    /// <summary>A map's parts are keys and values in turn; only values can be marked as optional.</summary>
    public sealed class MapLiteral(int offset, Expr[] entries, bool[] optional) : Expr(offset, entries)
    {
        public bool[] Optional => optional;
    }

    /// <summary>Name{field: value}, which only mutating policies may use.</summary>
    /// <param name="entries">The message's parts, as those of a map with the fields' names as keys.</param>
    public sealed class Message(int offset, string name, Expr[] entries, bool[] optional) : Expr(offset, entries)
    {
        public string Name => name;

        public bool[] Optional => optional;
    }

    /// <summary>The one loop, to which all macros expand.</summary>
    public sealed class Comprehension(int offset, string accumulator, string[] variables, params Expr[] parts)
        : Expr(offset, parts)
    {
        public string Accumulator => accumulator;

        /// <summary>
        /// The item or key; or the index or key, and the value. None if it only binds its accumulator.
        /// </summary>
        public string[] Variables => variables;

        /// <summary>The slot of the accumulator; the variables follow.</summary>
        public int Slot { get; set; }

        public Expr Range => Parts[0];

        public Expr Start => Parts[1];

        public Expr Condition => Parts[2];

        public Expr Step => Parts[3];

        public Expr Result => Parts[4];
    }
}
