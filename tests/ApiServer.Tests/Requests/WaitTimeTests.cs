using Keelson.ApiServer.Requests;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: each moment in which a request waits counts once.</summary>
public sealed class WaitTimeTests
{
    // Brackets begin and end a wait; a dot is a second.
    [TestCase("(.)..(.).", 2)]
    [TestCase("(..(.).)", 4)]
    [TestCase(".(..", 2)]
    public void Total_IsTheTimeWithAnOpenWait(string timeline, int seconds)
    {
        var time = new FakeTimeProvider();
        var waits = new WaitTime(time);
        Stack<WaitTime.OpenWait> open = [];
        foreach (char step in timeline)
        {
            Action act = step switch
            {
                '(' => () => open.Push(waits.Begin()),
                ')' => () => open.Pop().Dispose(),
                _ => () => time.Advance(TimeSpan.FromSeconds(1)),
            };
            act();
        }

        Assert.That(waits.Total, Is.EqualTo(TimeSpan.FromSeconds(seconds)));
    }
}
