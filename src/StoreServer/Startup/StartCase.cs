namespace Keelson.StoreServer.Startup;

/// <summary>
/// The outcomes of <see cref="StartRules"/>. docs/members.md explains each in a row of its table, which a
/// test compares with this list. The names are in the log, and in the file of a <see cref="StartVerdict"/>.
/// </summary>
internal enum StartCase
{
    Intact,
    Rivalled,
    Damaged,
    Founder,
    Forced,
    Cofounder,
    Added,
    Applicant,
    Forgetful,
    Replaced,
    Diverged,
    FalseStart,
    Listening,
    NoMajority,
    Contested,
    Removed,
    LeftOut,
    Superseded,
    Outnumbered,
    NotAdded,
    NoResponse,
    SecondProcess,
    WrongData,
    ReplacementOff,
}
