using System.Diagnostics.CodeAnalysis;

namespace Keelson.ApiServer.Requests;

/// <summary>A value or an error.</summary>
internal readonly record struct ApiResult<T>
    where T : notnull
{
    private ApiResult(T? value, StatusError? error)
    {
        Value = value;
        Error = error;
    }

    public T? Value { get; }

    /// <summary>Null if there is a value.</summary>
    public StatusError? Error { get; }

    [MemberNotNullWhen(true, nameof(Value))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool IsOK => Error is null;

    public static implicit operator ApiResult<T>(T value) => new(value, null);

    public static implicit operator ApiResult<T>(StatusError error) => new(default, error);
}
