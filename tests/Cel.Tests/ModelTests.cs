using Keelson.Cel.Costs;

namespace Keelson.Cel.Tests;

/// <summary>
/// Goal: random expressions give what a plain reading of the language says, and cost no more than their estimate. The
/// model makes each text together with a function that computes it; null stands for an error.
/// </summary>
public sealed class ModelTests
{
    [Test]
    public void Expressions_AtRandom_AgreeWithTheModel([Range(1, 4)] int seed)
    {
        var model = new Model(new Random(seed));
        int values = 0;
        for (int round = 0; round < 500; round++)
        {
            Term<long[]?> term = model.List(depth: 4);
            long[]? expected = term.Value(7);
            CelProgram program = Sample.Compile(term.Text);
            CelResult result = program.Evaluate(Sample.Bindings(), new CelBudget(CelBudget.ForRules));

            Assert.That(
                result.Error is null ? Sample.Show(result.Value) : null,
                Is.EqualTo(expected is null ? null : $"[{string.Join(',', expected)}]"), term.Text);

            // The estimate leaves out a step for each index, and for a path that begins at a call.
            Estimate estimate = program.EstimateCost(static path => path is ["l"] ? new Estimate(0, 3) : null);
            Assert.That(
                (ulong)result.Cost,
                Is.LessThanOrEqualTo(
                    term.Text.Contains(")[", StringComparison.Ordinal) ? 2 * estimate.Max : estimate.Max), term.Text);
            values += expected is { Length: > 0 } ? 1 : 0;
        }

        Assert.That(values, Is.InRange(100, 450));
    }

    /// <param name="Text">In CEL.</param>
    /// <param name="Value">For a value of the variable i, which comprehensions hide with their own.</param>
    private sealed record Term<T>(string Text, Func<long, T> Value);

    private sealed class Model(Random random)
    {
        public Term<long[]?> List(int depth)
        {
            if (depth == 0)
            {
                return new("l", static _ => [3, 1, 2]);
            }

            (Term<long[]?> list, Term<long?> number, Term<bool?> test) =
                (List(depth - 1), Number(depth - 1), Test(depth - 1));
            return random.Next(5) switch
            {
                0 => new($"[{number.Text}, 1]", i => All([number.Value(i), 1])),
                1 => new($"({list.Text} + l)", i => list.Value(i) is { } items ? [.. items, 3, 1, 2] : null),
                2 => new($"{list.Text}.map(i, {number.Text})", i => All(list.Value(i)?.Select(number.Value))),
                3 => new($"{list.Text}.filter(i, {test.Text})", i => All(list.Value(i)?
                    .Where(item => test.Value(item) != false)
                    .Select(item => test.Value(item) is null ? null : (long?)item))),
                _ => new(
                    $"({test.Text} ? {list.Text} : l)",
                    i => test.Value(i) switch { true => list.Value(i), false => [3, 1, 2], null => null }),
            };
        }

        private static long[]? All(IEnumerable<long?>? items) =>
            items?.ToArray() is { } all && !all.Contains(null) ? [.. all.OfType<long>()] : null;

        private static long? Fit(Int128? value) =>
            value >= long.MinValue && value <= long.MaxValue ? (long)value : null;

        private Term<long?> Number(int depth)
        {
            if (depth == 0)
            {
                long constant = random.Next(12) == 0 ? long.MaxValue : random.Next(-2, 4);
                return random.Next(2) == 0 ? new("i", static i => i) : new($"{constant}", _ => constant);
            }

            (Term<long?> a, Term<long?> b, Term<long[]?> list) =
                (Number(depth - 1), Number(random.Next(depth)), List(depth - 1));
            return random.Next(7) switch
            {
                0 => new($"({a.Text} + {b.Text})", i => Fit((Int128?)a.Value(i) + b.Value(i))),
                1 => new($"({a.Text} - {b.Text} * 2)", i => Fit((Int128?)a.Value(i) - Fit((Int128?)b.Value(i) * 2))),
                2 => new($"({a.Text} / {b.Text})", i => b.Value(i) == 0 ? null : Fit((Int128?)a.Value(i) / b.Value(i))),
                3 => new($"size({list.Text})", i => list.Value(i)?.Length),
                4 => new(
                    $"({list.Text})[{b.Text}]", i => (list.Value(i), b.Value(i)) is ({ } items, { } at) && at >= 0
                        && at < items.Length ? items[at] : null),
                _ => b,
            };
        }

        /// <summary>C#'s &amp; and | of bool? are CEL's: what decides does so beside an error.</summary>
        private Term<bool?> Test(int depth)
        {
            (Term<long?> a, Term<long?> b) = (Number(depth / 2), Number(0));
            var less =
                new Term<bool?>($"{a.Text} < {b.Text}", i => (a.Value(i), b.Value(i)) is ({ } x, { } y) ? x < y : null);
            if (depth == 0)
            {
                return less;
            }

            (Term<bool?> p, Term<bool?> q, Term<long[]?> list) = (Test(depth - 1), Test(depth - 1), List(depth - 1));
            return random.Next(6) switch
            {
                0 => new($"({p.Text} && {less.Text} || {q.Text})", i => p.Value(i) & less.Value(i) | q.Value(i)),
                1 => new($"!({p.Text})", i => !p.Value(i)),
                2 => new(
                    $"{list.Text}.all(i, {p.Text})",
                    i => list.Value(i)?.Aggregate((bool?)true, (all, item) => all & p.Value(item))),
                3 => new(
                    $"{list.Text}.exists(i, {p.Text})",
                    i => list.Value(i)?.Aggregate((bool?)false, (any, item) => any | p.Value(item))),
                4 => new(
                    $"{a.Text} in {list.Text}", i => a.Value(i) is { } sought ? list.Value(i)?.Contains(sought) : null),
                _ => less,
            };
        }
    }
}
