namespace Keelson.Objects.Tables;

/// <summary>
/// Tracks the open wrapper messages, which protobuf has around fields and JSON does not: a volume's source, for
/// example. If a message is opened twice, protobuf readers merge both parts.
/// </summary>
internal ref struct WrapperMessages(ProtoBuffer output)
{
    private int[] _numbers = [];
    private int _outer;
    private int _inner;

    /// <summary>Closes the open messages and opens others; does nothing if they are the same.</summary>
    public void MoveTo(int[] numbers)
    {
        if (ReferenceEquals(numbers, _numbers) || (numbers.Length == 0 && _numbers.Length == 0))
        {
            return;
        }

        Close();
        Invariant.Require(numbers.Length <= 2);
        _numbers = numbers;
        _outer = numbers.Length > 0 ? output.BeginMessage(numbers[0]) : 0;
        _inner = numbers.Length > 1 ? output.BeginMessage(numbers[1]) : 0;
    }

    private readonly void Close()
    {
        if (_numbers.Length > 1)
        {
            output.EndMessage(_inner);
        }

        if (_numbers.Length > 0)
        {
            output.EndMessage(_outer);
        }
    }
}
