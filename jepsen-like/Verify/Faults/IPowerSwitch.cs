namespace Keelson.Chaos.Faults;

/// <summary>Turns whole machines off and on.</summary>
internal interface IPowerSwitch
{
    void TurnOff(int member);

    Task TurnOnAsync(int member);
}
