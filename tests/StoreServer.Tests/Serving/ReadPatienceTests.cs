using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Serving;

internal sealed class ReadPatienceTests
{
    [TestCase(false, 950, 950, 940, 940, 940, 930)]
    [TestCase(false, 100, 100, 900)]
    [TestCase(true, 950, 750)]
    [TestCase(true, 130, 125, 120, 115, 110, 105)]
    [TestCase(true, 60)]
    [TestCase(false, 950, 200, 200, 200, 200, 200, 200, 200, 200, 200, 200, 200)]
    public void Reader_IsHurried_OnlyIfTheRoomWillNotLast(bool isHurried, params int[] mebibytesEachSecond)
    {
        var patience = new ReadPatience();

        TimeSpan[] pauses = Array.ConvertAll(mebibytesEachSecond, room => patience.Observe((long)room << 20));

        Assert.That(pauses[^1], Is.EqualTo(isHurried ? ReadPatience.Hurried : ReadPatience.Usual));
    }
}
