using Keelson.ApiServer.Addresses;
using Keelson.ApiServer.Registry.Services;

namespace Keelson.ApiServer.Tests.Addresses;

/// <summary>Goal: every number is given once, and those that people name are given last.</summary>
public sealed class FreeNumbersTests
{
    [TestCase(8, 0)]
    [TestCase(17, 16)]
    [TestCase(2768, 86)]
    public void Choose_UntilNoneIsLeft_GivesTheLowestLast(int count, int reserved)
    {
        HashSet<int> taken = [];
        List<int> order = [];
        while (FreeNumbers.OfPorts(count).Choose(int.MaxValue - (order.Count * 7919), taken.Contains) is { } number)
        {
            Assert.That(taken.Add(number), Is.True);
            order.Add(number);
        }

        Assert.That(order.Order(), Is.EqualTo(Enumerable.Range(0, count)));
        Assert.That(order.TakeLast(reserved).Order(), Is.EqualTo(Enumerable.Range(0, reserved)));
    }

    [TestCase("30000-32767", "30000-32767")]
    [TestCase("30000+10", "30000-30010")]
    [TestCase("80", "80-80")]
    [TestCase("0-10", null)]
    [TestCase("20-10", null)]
    [TestCase("65000+1000", null)]
    [TestCase("1-", null)]
    [TestCase("", null)]
    public void PortRange_Parsed_HasBothEnds(string text, string? expected) =>
        Assert.That(PortRange.TryParse(text, out PortRange range) ? range.ToString() : null, Is.EqualTo(expected));
}
