using static Keelson.Cel.Tests.Rules.RuleSample;

namespace Keelson.Cel.Tests.Rules;

/// <summary>Goal: a mistake in a rule is named when its definition is written.</summary>
public sealed class DefinitionRuleTests
{
    private const string Rule = "x-kubernetes-validations[0]";

    [TestCase("`rule`:` `", "rule: Required value: rule is not specified")]
    [TestCase("`rule`:`self >\\n0`", "message: Required value: message must be specified if rule contains line breaks")]
    [TestCase("`rule`:`self`", "{\"rule\":\"self\"}: cel expression must evaluate to a bool")]
    [TestCase("`rule`:`self > 'a'`", "{\"rule\":\"self > 'a'\"}")]
    [TestCase("`rule`:`self == int('x')`", "program instantiation failed: type conversion error")]
    [TestCase(
        "`rule`:`[self].sort() == []`", "compilation failed: ERROR: <input>:1:12: undeclared reference to 'sort'")]
    [TestCase("`rule`:`true`,`messageExpression`:`self`", "messageExpression must evaluate to a string")]
    [TestCase("`rule`:`true`,`reason`:`Why`", "reason: Unsupported value: \"Why\"")]
    [TestCase("`rule`:`true`,`fieldPath`:`.a`", "fieldPath: Invalid value: \".a\": must be a valid path")]
    [TestCase("`rule`:`true`,`optionalOldSelf`:true", "may not be set if oldSelf is not used in rule")]
    public void Rule_WithAMistake_IsRefused(string rule, string expected) => Assert.That(
        Refusals($"{{`type`:`integer`,RULES:[{{{rule}}}]}}"),
        Has.Length.EqualTo(1).And.All.StartWith($"s.properties[v].{Rule}.").And.All.Contain(expected));

    // A turn costs 3, and 1 + 41 for the match of 400 bytes; the loop itself costs 2.
    [TestCase(222_222, null)]
    [TestCase(222_223, "estimated rule cost exceeds budget by factor of 1.000004x")]
    [TestCase(444_444, "estimated rule cost exceeds budget by factor of 2.0x")]
    public void Cost_OfALoop_IsBoundedByTheSchema(int count, string? expected) => Assert.That(
        Refusals(
            $"{{`type`:`array`,`maxItems`:{count},`items`:{{`type`:`string`,`maxLength`:100}},"
                + "RULES:[{`rule`:`self.all(x, x.matches('^a'))`}]}").SingleOrDefault(),
        expected is null ? Is.Null : Does.Contain(expected));

    [Test]
    public void Cost_OfManyRules_IsAddedAndTheLargestNamed()
    {
        string rules = string.Join(',', Enumerable.Repeat("{`rule`:`self > 0`}", 40));
        string[] refusals = Refusals($"{{`type`:`array`,`items`:{{`type`:`integer`,RULES:[{rules}]}}}}");

        Assert.That(refusals[..^1], Has.Length.EqualTo(4).And.All.Contain("contributed to estimated rule cost total"));
        Assert.That(refusals[^1], Does.StartWith("s: Forbidden").And.Contain("by factor of 1.258291x"));
    }

    [Test]
    public void OldSelf_BelowAListWithoutKeys_IsRefused() => Assert.That(
        Refusals("{`type`:`array`,`items`:{`type`:`integer`,RULES:[{`rule`:`self == oldSelf`}]}}").Single(),
        Does.EndWith("oldSelf cannot be used on the uncorrelatable portion of the schema within s.properties[v]"));

    [Test]
    public void Default_ThatBreaksARule_IsRefused() => Assert.That(
        Refusals("{`type`:`integer`,`default`:1,RULES:[{`rule`:`oldSelf.hasValue()`,`optionalOldSelf`:true}]}")
            .Single(),
        Is.EqualTo("s.properties[v].default: Invalid value: \"integer\": failed rule: oldSelf.hasValue()"));

    [Test]
    [Category("Long")]
    public void Rules_ThatTakeLongToCompile_AreNotAllCompiled()
    {
        string rule =
            $"{{`rule`:`optional.of(self){string.Concat(Enumerable.Repeat(".optMap(x, x)", 12))}.hasValue()`}}";
        Assert.That(
            Refusals($"{{`type`:`integer`,RULES:[{string.Join(',', Enumerable.Repeat(rule, 10_000))}]}}"),
            Has.Some.Contain("steps to compile"));
    }
}
