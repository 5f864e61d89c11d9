using System.Text.RegularExpressions;
using Keelson.Objects.Rules;

namespace Keelson.Cel.Tests;

/// <summary>Goal: regular expressions mean what they mean in Go, and take linear time.</summary>
public sealed class Re2Tests
{
    [TestCase("^.$", "😀", "😀")]
    [TestCase("a$", "a\n", null)]
    [TestCase("(?m)^b$", "a\nb\n", "b")]
    [TestCase(@"\d+", "٣4", "4")]
    [TestCase(@"\p{Greek}+|\pN", "aλφ", "λφ")]
    [TestCase("(?i)k[^s]", "\u212aS\u212at", "\u212at")]
    [TestCase("[[:upper:]\\d-]+", "aB-1c", "B-1")]
    [TestCase(@"\Q.*\E\x{41}\101", "a.*AA", ".*AA")]
    [TestCase(@"(?i)[\W\x{212a}]+\p{Lu}", "aK!kz1", "K!kz")]
    [TestCase("(?U)a+b?", "aab", "a")]
    [TestCase("a{,2}]", "a{,2}]", "a{,2}]")]
    public void Find_WhereDotNetDiffers_FollowsGo(string pattern, string text, string? expected) =>
        Assert.That(Find(pattern, text), Is.EqualTo(expected));

    [TestCase("(a", "missing closing ): `(a`")]
    [TestCase("a)", "unexpected ): `a)`")]
    [TestCase("[z-a]", "invalid character class range: `z-a`")]
    [TestCase("a**", "invalid nested repetition operator: `**`")]
    [TestCase("(a{100}){11}", "invalid repeat count: `{11}`")]
    [TestCase("(?=a)", "invalid or unsupported Perl syntax: `(?=`")]
    [TestCase(@"(a)\1", @"invalid escape sequence: `\1`")]
    public void Parse_WhatGoRefuses_SaysWhy(string pattern, string expected)
    {
        Assert.That(Re2.TryParse(pattern, out _, out string error), Is.False);
        Assert.That(error, Is.EqualTo($"error parsing regexp: {expected}"));
    }

    [Test]
    public void Match_ThatMakesBacktrackingExplode_TakesFewStepsForEachCharacter()
    {
        Assert.That(Re2.TryParse("^(a+)+$", out Re2? expression, out _));
        long steps = 10 * 100_000;
        Assert.That(expression!.IsMatch(new string('a', 100_000) + "b", ref steps), Is.False);
        Assert.That(steps, Is.Positive);
    }

    [Test]
    public void Find_OfRandomPatterns_AgreesWithABacktrackingMatcher()
    {
        var random = new Random(1);
        for (int round = 0; round < 2000; round++)
        {
            string pattern = Pattern(3);
            string text = random.GetString("abc", random.Next(8));
            Assert.That(
                Find(pattern, text),
                Is.EqualTo(Regex.Match(text, pattern) is { Success: true } match ? match.Value : null),
                $"{pattern} in {text}");
        }

        // What is repeated never matches nothing: matchers differ on that.
        string Pattern(int depth) => (depth == 0 ? 0 : random.Next(4)) switch
        {
            0 => Pick("a", "b", ".", "[^a]", "^", "$"),
            1 => Pattern(depth - 1) + Pattern(depth - 1),
            2 => $"({Pattern(depth - 1)}|{Pattern(depth - 1)})",
            _ => $"({Pick("a", ".")}{Pattern(depth - 1)}){Pick("*", "+", "?", "{2}", "{1,2}", "{2,}")}{Pick("", "?")}",
        };

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }

    private static string? Find(string pattern, string text)
    {
        Assert.That(Re2.TryParse(pattern, out Re2? expression, out string error), error);
        long steps = long.MaxValue;
        return expression!.Find(text, 0, ref steps) is { } found ? text[found] : null;
    }
}
