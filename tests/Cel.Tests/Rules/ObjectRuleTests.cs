using static Keelson.Cel.Tests.Rules.RuleSample;

namespace Keelson.Cel.Tests.Rules;

/// <summary>Goal: rules see an object as its schema describes it, and say what failed where.</summary>
public sealed class ObjectRuleTests
{
    private const string Keyed = "`type`:`array`,`x-kubernetes-list-type`:`map`,`x-kubernetes-list-map-keys`:[`k`]";
    private const string Item = "`type`:`object`,`properties`:{`k`:{`type`:`string`},`n`:{`type`:`integer`}}";

    [TestCase("`type`:`number`", "2", "self / 4.0 == 0.5")]
    [TestCase("`x-kubernetes-int-or-string`:true", "`5%`", "type(self) == string")]
    [TestCase("`type`:`string`,`format`:`duration`", "`1 day 2h`", "self == duration('26h')")]
    [TestCase("`type`:`string`,`format`:`date`", "`1970-01-02`", "int(self) == 86400")]
    [TestCase("`type`:`string`,`format`:`byte`", "`/w==`", "self == b'\\\\xff'")]
    [TestCase(
        "`type`:`object`,`properties`:{`a-b.c__`:{`type`:`boolean`}}", "{`a-b.c__`:true}",
        "self.a__dash__b__dot__c__underscores__")]
    [TestCase("`type`:`object`,`properties`:{`if`:{`type`:`boolean`}}", "{`if`:true}", "self.if && self.__if__")]
    [TestCase("`type`:`object`,`properties`:{`a`:{`type`:`string`,`nullable`:true}}", "{`a`:null}", "!has(self.a)")]
    [TestCase("`type`:`object`,`additionalProperties`:{`type`:`integer`}", "{`a-b`:1}", "self.all(k, k == 'a-b')")]
    [TestCase(
        "`type`:`object`,`x-kubernetes-embedded-resource`:true", "{`metadata`:{`name`:`a`}}",
        "self.metadata.name == 'a'")]
    public void Value_OfASchema_IsSeenAsItsType(string schema, string value, string rule)
    {
        string[] failures =
            Failures($"{{{schema},RULES:[{{`rule`:`{rule}`}},{{`rule`:`!({rule})`,`message`:`ran`}}]}}", value);
        Assert.That(failures.Single(), Does.EndWith(": ran"));
    }

    [TestCase("`message`:` m `", "v: Invalid value: \"object\": m")]
    [TestCase("`message`:`m`,`messageExpression`:`'k is ' + self.k`", "v: Invalid value: \"object\": k is a")]
    [TestCase("`message`:`m`,`messageExpression`:`string(self.n)`", "v: Invalid value: \"object\": m")]
    [TestCase("`messageExpression`:`'two\\\\nlines'`", "v: Invalid value: \"object\": failed rule: false")]
    [TestCase("`reason`:`FieldValueForbidden`,`fieldPath`:`['k']`", "v.k: Forbidden: failed rule: false")]
    [TestCase("`reason`:`FieldValueRequired`,`fieldPath`:`.n`", "v.n: Required value: failed rule: false")]
    public void Failure_OfARule_IsReportedAsItSays(string report, string expected) =>
        Assert.That(
            Failures($"{{{Item},RULES:[{{`rule`:`false`,{report}}}]}}", "{`k`:`a`}").Single(), Is.EqualTo(expected));

    [Test]
    public void Transition_OfAKeyedItem_IsFromTheItemWithItsKey()
    {
        const string Schema = $"{{{Keyed},`items`:{{{Item},RULES:[{{`rule`:`self.n >= oldSelf.n`}}]}}}}";
        Assert.That(Failures(Schema, "[{`k`:`a`,`n`:0}]"), Is.Empty);
        Assert.That(
            Failures(
                Schema, "[{`k`:`new`,`n`:0},{`k`:`b`,`n`:2},{`k`:`a`,`n`:2}]", "[{`k`:`a`,`n`:3},{`k`:`b`,`n`:1}]"),
            Is.EqualTo(new[] { "v[2]: Invalid value: \"object\": failed rule: self.n >= oldSelf.n" }));
    }

    [TestCase("`type`:`array`", "self == oldSelf", false)]
    [TestCase(Keyed, "self == oldSelf", true)]
    [TestCase("`type`:`array`,`x-kubernetes-list-type`:`set`", "self == oldSelf && size(self + oldSelf) == 2", true)]
    [TestCase(Keyed, "(self + oldSelf).map(x, x.k) == ['a', 'b']", true)]
    [TestCase(Keyed, "self == [oldSelf[0], oldSelf[0]]", false)]
    public void Lists_InAnotherOrder_AreEqualIfTheirTypeSaysSo(string list, string rule, bool holds) => Assert.That(
        Failures(
            $"{{{list},`items`:{{{Item}}},RULES:[{{`rule`:`{rule}`}}]}}", "[{`k`:`a`},{`k`:`b`}]",
            "[{`k`:`b`},{`k`:`a`}]"),
        Has.Length.EqualTo(holds ? 0 : 1));

    [TestCase(Keyed, "self.n > 0", "[{`k`:`b`,`n`:1},{`k`:`a`,`n`:0}]", true)]
    [TestCase(Keyed, "self.n > 0", "[{`k`:`a`,`n`:-1}]", false)]
    [TestCase(Keyed, "self.n > oldSelf.n", "[{`k`:`a`,`n`:0}]", false)]
    [TestCase("`type`:`array`", "self.n > 0", "[{`k`:`a`,`n`:0}]", true)]
    [TestCase("`type`:`array`", "self.n > 0", "[{`k`:`a`,`n`:0},{`k`:`b`,`n`:1}]", false)]
    public void Failure_OfWhatIsUnchanged_IsAWarning(string list, string rule, string value, bool isForgiven) =>
        Assert.That(
        Failures($"{{{list},`items`:{{{Item},RULES:[{{`rule`:`{rule}`}}]}}}}", value, "[{`k`:`a`,`n`:0}]").Single(),
        Does.StartWith(isForgiven ? "warning v[" : "v["));

    [TestCase(1, 1000, "no further validation rules will be run due to call cost exceeds limit for rule")]
    [TestCase(30, 300, "validation failed due to running out of cost budget, no further validation rules will be run")]
    [Category("Long")]
    public void Rules_ThatCostTooMuch_EndTheCheck(int lists, int length, string expected)
    {
        const string Schema = "{`type`:`array`,`items`:{`type`:`array`,`items`:{`type`:`integer`},"
            + "RULES:[{`rule`:`self.all(x, self.all(y, x == y))`}]}}";
        string list = $"[{string.Join(',', new int[length])}]";
        Assert.That(
            Failures(Schema, $"[{string.Join(',', Enumerable.Repeat(list, 2 * lists))}]").Single(),
            Does.Contain(expected));
    }
}
